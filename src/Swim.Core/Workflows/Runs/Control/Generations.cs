using Swim.Core.Cells;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Control;

/// <summary>
/// What a generation of a task has in common with those before it. By itself nothing; after a retry by hand, its idempotency key.
/// </summary>
internal static class Generations
{
    /// <summary>
    /// The subkey of <see cref="CellKind.Reopened"/>. If two sides retry differently, the lower one counts: the key is kept.
    /// </summary>
    public static Subkey KeyOf(int task, int generation, int key, int since) =>
        new((ulong)task, (ulong)generation, (ulong)key << 32 | (uint)since);

    /// <summary>
    /// The generation that its idempotency key is made from. The other side may have given the one that it names an older key.
    /// </summary>
    public static int OfKey(WorkflowCells cells, int task, int generation)
    {
        while (RetryOf(cells, task, generation)?.C >> 32 is { } key && key < (ulong)generation)
            generation = (int)key;
        return generation;
    }

    /// <summary>True where only a retry can have made the generation, and its cell is still on its way from another writer.</summary>
    public static bool LacksKey(WorkflowCells cells, TaskDefinition task, int generation) =>
        generation > 0 && task is { Flow.Until: null, IsReplayed: false } && !MayBeRerun(cells, task) && RetryOf(cells, task.Index, generation) is null;

    /// <summary>The first generation whose success, however late, ends the task.</summary>
    public static int Since(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (RetryOf(cells, task.Index, generation) is { } retry) return (int)(uint)retry.C;
        if (task.Flow.Until is null || MayBeRerun(cells, task)) return generation;
        var last = cells.OfTask(CellKind.Reopened, task.Index).LastOrDefault(cell => cell.Key.Subkey.B < (ulong)generation);
        return (int)(uint)(last?.Key.Subkey.C ?? 0);
    }

    /// <summary>True where the result that met <c>until</c> is not corrected: another might not meet it.</summary>
    public static bool HasFinalResult(WorkflowCells cells, TaskDefinition task) =>
        task.Flow.Until is not null && (task.Flow.Body is null || !MayBeRerun(cells, task));

    /// <summary>The generation that the last retry by hand has opened, up to that one; 0 without one.</summary>
    public static int LastRetry(WorkflowCells cells, int task, int generation = int.MaxValue) => !cells.HasRetries ? 0
        : (int)(cells.OfTask(CellKind.Reopened, task).LastOrDefault(cell => cell.Key.Subkey.B <= (ulong)generation)?.Key.Subkey.B ?? 0);

    /// <summary>The round of <c>until</c>, from 1. A retry by hand repeats its round.</summary>
    public static int RoundOf(WorkflowCells cells, int task, int generation) => generation + 1 - (!cells.HasRetries ? 0
        : cells.OfTask(CellKind.Reopened, task).Select(static cell => cell.Key.Subkey.B).Distinct().Count(one => one <= (ulong)generation));

    /// <summary>True where a round or a correction may make a generation. A handler may return a child.</summary>
    public static bool MayRiseUnasked(TaskDefinition task) => task.Flow.Until is not null || task.IsControl || task.Need.IsForWorker;

    // Its success may have been replaced on purpose.
    private static bool MayBeRerun(WorkflowCells cells, TaskDefinition task) =>
        cells.Definition!.OnWinnerChange != WinnerChangePolicy.Accept && (task.Flow.Body is not null || task.RecordsInputs);

    private static Subkey? RetryOf(WorkflowCells cells, int task, int generation) => cells.HasRetries
        && cells.From(CellKind.Reopened, KeyOf(task, generation, 0, 0)).FirstOrDefault()?.Key.Subkey is { } key
        && key.B == (ulong)generation
            ? key
            : null;
}
