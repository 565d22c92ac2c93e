using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Relates the generations of a task. A finished task runs again only as a new generation: for another round of <c>until</c>, after a
/// merge, or by a manual retry. Generations are normally independent, but a manual retry can keep the idempotency key of an earlier one.
/// Each manual retry is recorded in a <c>Reopened</c> cell.
/// </summary>
internal static class Generations
{
    /// <summary>
    /// Returns the subkey of a <see cref="CellKind.Reopened"/> cell. <c>A</c> is the task, and <c>B</c> is the new generation. The high
    /// half of <c>C</c> is the generation that provides the idempotency key, and its low half is the first generation whose success counts.
    /// If two sides of a partition retry differently, the lower subkey wins, which is the retry that keeps the key.
    /// </summary>
    public static Subkey KeyOf(int task, int generation, int keyGeneration, int firstCounted) =>
        new((ulong)task, (ulong)generation, (ulong)keyGeneration << 32 | (uint)firstCounted);

    /// <summary>
    /// Returns the generation from which the idempotency key is derived. The lookup repeats, because the other side of a partition may have
    /// given that generation an even older key.
    /// </summary>
    public static int KeyGenerationOf(WorkflowCells cells, int task, int generation)
    {
        while (FindRetryKey(cells, task, generation)?.C >> 32 is { } keyGeneration && keyGeneration < (ulong)generation)
            generation = (int)keyGeneration;
        return generation;
    }

    /// <summary>
    /// Returns true if only a manual retry can have created the generation, but the retry's cell hasn't arrived from its writer yet.
    /// </summary>
    public static bool IsRetryCellMissing(WorkflowCells cells, TaskDefinition task, int generation) =>
        // A workflow method's task (`IsReplayed`) gets a new generation for each decision, so it is excluded.
        generation > 0 && task is { Flow.Until: null, IsReplayed: false } && !MayBeRerun(cells, task)
            && FindRetryKey(cells, task.Index, generation) is null;

    /// <summary>Returns the first generation whose success completes the task, however late that success arrives.</summary>
    public static int FirstCountedGeneration(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (FindRetryKey(cells, task.Index, generation) is { } retry) return (int)(uint)retry.C;
        if (task.Flow.Until is null || MayBeRerun(cells, task)) return generation;
        return (int)(uint)cells.LatestSubkeysOf(CellKind.Reopened, task.Index, (ulong)generation).FirstOrDefault().C;
    }

    /// <summary>
    /// Returns true if a merge must not correct the result that satisfied <c>until</c>, because another result might not satisfy it.
    /// </summary>
    public static bool HasFinalResult(WorkflowCells cells, TaskDefinition task) =>
        task.Flow.Until is not null && (task.Flow.Body is null || !MayBeRerun(cells, task));

    /// <summary>
    /// Returns the generation that the last manual retry started, up to the given generation. Returns 0 if there was none.
    /// </summary>
    public static int LastRetry(WorkflowCells cells, int task, int generation = int.MaxValue) => !cells.HasRetries ? 0
        : (int)cells.LatestSubkeysOf(CellKind.Reopened, task, (ulong)generation + 1).FirstOrDefault().B;

    /// <summary>Returns the round of <c>until</c>, starting at 1. A manual retry repeats its round instead of starting a new one.</summary>
    public static int RoundOf(WorkflowCells cells, int task, int generation) => generation + 1 - (!cells.HasRetries ? 0
        : cells.LatestSubkeysOf(CellKind.Reopened, task, (ulong)generation + 1).DistinctBy(static key => key.B).Count());

    /// <summary>
    /// Returns true if the task can get a new generation automatically, through another round or the planner's correction of a control
    /// task. That includes a worker's task, because its handler may return a child workflow.
    /// </summary>
    public static bool MayAdvanceAutomatically(TaskDefinition task) =>
        task.Flow.Until is not null || task.IsControl || task.Need.IsForWorker;

    // Returns true if `on_winner_change` may have replaced the task's success on purpose.
    private static bool MayBeRerun(WorkflowCells cells, TaskDefinition task) =>
        cells.Definition!.OnWinnerChange != WinnerChangePolicy.Accept && (task.Flow.Body is not null || task.RecordsInputs);

    private static Subkey? FindRetryKey(WorkflowCells cells, int task, int generation) => cells.HasRetries
        && cells.CellsFrom(CellKind.Reopened, KeyOf(task, generation, 0, 0)).FirstOrDefault()?.Key.Subkey is { } key
        && key.B == (ulong)generation
            ? key
            : null;
}
