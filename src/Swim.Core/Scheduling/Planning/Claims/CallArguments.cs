using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// The arguments of an attempt, or why they cannot be made. Each secret stands as its name behind a mark that occurs nowhere else in
/// them, so no inserted value can pass for one.
/// </summary>
internal readonly record struct CallArguments(ReadOnlyMemory<byte> Json, TaskFailure? Failure, string SecretMark = "")
{
    /// <summary>With the results that have won by now.</summary>
    public static CallArguments Of(WorkflowCells cells, TaskDefinition task, int generation, int attempt) =>
        Of(new ValueScope(cells, task.Index) { Generation = generation, Attempt = attempt });

    /// <summary>With what a claim gave; null while that is not known.</summary>
    public static CallArguments? Given(WorkflowCells cells, AttemptId attempt, NodeId executor)
    {
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        var cell = cells.Find(CellKind.Inputs, key);
        if (cell is null && cells.Definition!.Tasks[attempt.Task].Inputs.Count > 0) return null;
        return Of(ScopeOf(cells, attempt.Task, attempt.Generation, attempt.Attempt, cell));
    }

    /// <summary>
    /// For people: as that attempt got them or would get them, with each secret as it is written. Null where the task has not started
    /// and still needs the ends of others.
    /// </summary>
    public static CallArguments? ToShow(WorkflowCells cells, TaskDefinition task, int generation, int attempt)
    {
        var wanted = RunPayloads.InputsKey(task.Index, generation, attempt, 0, NodeId.None).B;
        var claims = cells.OfTask(CellKind.Inputs, task.Index).Where(cell => cell.Key.Subkey.B == wanted).ToList();
        if (claims.Count == 0 && task.Inputs.Any(input => !cells.Run![input].IsTerminal())) return null;
        // Both sides of a partition may have made this attempt.
        var executor = cells.StatusOf(task.Index)?.Detail.Executor;
        var claim = claims.Find(cell => RunPayloads.Inputs(cell).Executor == executor) ?? claims.FirstOrDefault();
        return Of(ScopeOf(cells, task.Index, generation, attempt, claim), Variables.SecretMarker[..^1]);
    }

    private static ValueScope ScopeOf(WorkflowCells cells, int task, int generation, int attempt, Cell? inputs) => new(cells, task)
    {
        Generation = generation,
        Attempt = attempt,
        Given = inputs is null ? [] : [.. RunPayloads.Inputs(inputs).Inputs.Select(GivenEnd.Of)],
    };

    private static CallArguments Of(ValueScope scope, string mark = "")
    {
        if (FromInput(scope) is { } stored) return new(stored, null, mark);
        var values = new FlowValues { SecretMark = mark };
        var json = CanonicalJson.Write(values.Arguments(scope));
        return values is { HasSecrets: true, Failure: null, SecretMark: "" } ? Of(scope, MarkFor(json)) : new(json, values.Failure, mark);
    }

    private static ReadOnlyMemory<byte>? FromInput(ValueScope scope)
    {
        var (cells, definition) = (scope.Cells, scope.Cells.Definition!);
        if (definition is not { Kind: not WorkflowKind.Graph, Group: null or { Kind: GroupKind.Run } }) return null;
        if (scope.Task != definition.Tasks.Count - 1 || !definition.Parameters.AreInputMembers) return null;
        if (cells.Input is not { } input) return null;
        cells.Home!.Budget.Spend(input.Length);
        return definition.Parameters.ArgumentsIn(input);
    }

    private static string MarkFor(byte[] json) => Enumerable.Range(0, json.Length)
        .Select(seed => $"$SECRET-{StableHash.Of(json, (ulong)seed):x16}")
        .First(mark => json.AsSpan().IndexOf(Encoding.UTF8.GetBytes(mark)) < 0);
}
