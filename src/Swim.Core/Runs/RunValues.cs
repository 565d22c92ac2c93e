using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// What the references of a run without control flow point into: its input, and results of its tasks. Each serves one value.
/// </summary>
internal static class RunValues
{
    /// <summary>The winning results of <paramref name="cells"/>, whose definition has arrived.</summary>
    public static ValueSource Of(WorkflowCells cells) =>
        Over(cells, id => cells.Definition!.Find(id) is { } task ? cells.WinnerOf(task.Index) : null);

    /// <summary>What an attempt was given, winner or not by now; null while it is not known.</summary>
    public static ValueSource? Given(WorkflowCells cells, TaskDefinition task, AttemptId attempt, NodeId executor)
    {
        if (task.Inputs.Count == 0) return Of(cells);
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        if (cells.Find(CellKind.Inputs, key) is not { } cell) return null;
        var tasks = cells.Definition!.Tasks;
        var inputs = RunPayloads.Inputs(cell).Inputs.Where(input => input.Task < tasks.Count).ToDictionary(input => tasks[input.Task].Id);
        return Over(
            cells,
            id => inputs.TryGetValue(id, out var input)
                ? cells.Find(CellKind.Result, CellPayloads.ResultKey(input.Task, input.Dot)) : null);
    }

    private static ValueSource Over(WorkflowCells cells, Func<string, Cell?> resultOf)
    {
        var reads = new ValueReads();
        return (reference, out failure) =>
        {
            var blob = reference.IsInput ? cells.Submission!.Input
                : resultOf(reference.Task) is { } result ? RunPayloads.Result(result).Output
                : null;
            var root = blob is { Length: > 0 } ? reads.Read(cells, blob) : null;
            var value = root?.At(reference.Steps);
            var copy = value is null ? null : reads.Copy(cells, value);
            failure = reads.Failure ?? (root is null ? ArgumentResolver.Unavailable(reference)
                : value is null ? ArgumentResolver.NothingAt(reference, other => root.At(other.Steps) is not null)
                : null);
            return copy;
        };
    }
}
