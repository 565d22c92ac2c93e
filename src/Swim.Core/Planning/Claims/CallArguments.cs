using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// The arguments of an attempt, or why they cannot be made. Each secret stands as its name behind a mark that occurs nowhere else in
/// them, so no inserted value can pass for one.
/// </summary>
internal readonly record struct CallArguments(byte[] Json, TaskFailure? Failure, string SecretMark = "")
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
        var given = cell is null ? [] : RunPayloads.Inputs(cell).Inputs.Select(GivenEnd.Of).ToList();
        return Of(new ValueScope(cells, attempt.Task) { Generation = attempt.Generation, Attempt = attempt.Attempt, Given = given });
    }

    private static CallArguments Of(ValueScope scope, string mark = "")
    {
        var values = new FlowValues { SecretMark = mark };
        var json = CanonicalJson.Write(values.Arguments(scope));
        return values is { HasSecrets: true, Failure: null, SecretMark: "" } ? Of(scope, MarkFor(json)) : new(json, values.Failure, mark);
    }

    private static string MarkFor(byte[] json) => Enumerable.Range(0, json.Length)
        .Select(seed => $"$SECRET-{StableHash.Of(json, (ulong)seed):x16}")
        .First(mark => json.AsSpan().IndexOf(Encoding.UTF8.GetBytes(mark)) < 0);
}
