using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The JSON arguments of an attempt with all references resolved, or the reason why they can't be resolved. A secret appears as its name
/// after <c>SecretMark</c>, and the executor substitutes its value. The mark occurs nowhere else in the arguments, so a value from another
/// task can't pose as a secret.
/// </summary>
internal readonly record struct CallArguments(ReadOnlyMemory<byte> Json, TaskFailure? Failure, string SecretMark = "")
{
    /// <summary>Resolves the arguments from the current results of the task's dependencies.</summary>
    public static CallArguments Of(WorkflowCells cells, TaskDefinition task, int generation, int attempt) =>
        Of(new ValueScope(cells, task.Index) { Generation = generation, Attempt = attempt });

    /// <summary>
    /// Resolves the arguments from the inputs that were recorded with a claim. Returns null if that record hasn't arrived.
    /// </summary>
    public static CallArguments? OfClaim(WorkflowCells cells, AttemptId attempt, NodeId executor)
    {
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        var cell = cells.Find(CellKind.Inputs, key);
        if (cell is null && cells.Definition!.Tasks[attempt.Task].Inputs.Count > 0) return null;
        return Of(ScopeOf(cells, attempt.Task, attempt.Generation, attempt.Attempt, cell));
    }

    /// <summary>
    /// Returns the arguments that an attempt received or would receive, with each secret as it is written in the document. Returns null if
    /// the attempt hasn't started and its dependencies haven't finished.
    /// </summary>
    public static CallArguments? ForDisplay(WorkflowCells cells, TaskDefinition task, int generation, int attempt)
    {
        // Subkey B of an inputs cell encodes the generation and attempt number, whatever the token and executor are.
        var attemptKey = RunPayloads.InputsKey(task.Index, generation, attempt, 0, NodeId.None).B;
        var inputCells = cells.OfTask(CellKind.Inputs, task.Index).Where(cell => cell.Key.Subkey.B == attemptKey).ToList();
        if (inputCells.Count == 0 && task.Inputs.Any(input => !cells.Run![input].IsTerminal())) return null;
        // Both sides of a partition may have made this attempt.
        var executor = cells.StatusOf(task.Index)?.Detail.Executor;
        var claim = inputCells.Find(cell => RunPayloads.Inputs(cell).Executor == executor) ?? inputCells.FirstOrDefault();

        // The mark is the document's own prefix for secrets, without its last character, so each secret looks as it was written.
        return Of(ScopeOf(cells, task.Index, generation, attempt, claim), Variables.SecretMarker[..^1]);
    }

    private static ValueScope ScopeOf(WorkflowCells cells, int task, int generation, int attempt, Cell? inputs) => new(cells, task)
    {
        Generation = generation,
        Attempt = attempt,
        Given = inputs is null ? [] : [.. RunPayloads.Inputs(inputs).Inputs.Select(DependencyOutcome.Of)],
    };

    private static CallArguments Of(ValueScope scope, string mark = "")
    {
        if (FromInput(scope) is { } stored) return new(stored, null, mark);
        var isForWorker = scope.Cells.Definition!.Tasks[scope.Task!.Value].Need.IsForWorker;
        var values = new FlowValueResolver { SecretMark = mark, KeepsSpelling = isForWorker };
        var json = CanonicalJson.Write(values.ResolveArguments(scope), values.KeepsSpelling);

        // A safe mark can be chosen only once the content is known, so arguments with secrets are resolved twice.
        return values is { HasSecrets: true, Failure: null, SecretMark: "" } ? Of(scope, MarkFor(json)) : new(json, values.Failure, mark);
    }

    // The fast path for jobs: if the arguments are just the members of the workflow's input, the stored bytes are used as they are.
    private static ReadOnlyMemory<byte>? FromInput(ValueScope scope)
    {
        var (cells, definition) = (scope.Cells, scope.Cells.Definition!);
        if (definition is not { Kind: not WorkflowKind.Graph, Group: null or { Kind: GroupKind.Run } }) return null;
        if (scope.Task != definition.Tasks.Count - 1 || !definition.Parameters.AreInputMembers) return null;
        if (cells.Input is not { } input) return null;
        cells.OwningBucket!.Budget.Spend(input.Length);
        return definition.Parameters.ArgumentsIn(input);
    }

    private static string MarkFor(byte[] json) => Enumerable.Range(0, json.Length)
        .Select(seed => $"$SECRET-{StableHash.Of(json, (ulong)seed):x16}")
        .First(mark => json.AsSpan().IndexOf(Encoding.UTF8.GetBytes(mark)) < 0);
}
