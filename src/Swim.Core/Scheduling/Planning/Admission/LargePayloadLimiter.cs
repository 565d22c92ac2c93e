using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Limits the total size of the large arguments and results in one planner's running attempts. The planner, the executor and the streams
/// between them each hold copies, so the number of slots alone doesn't bound memory use. Design: docs/internals/state.md.
/// </summary>
internal sealed class LargePayloadLimiter(CellStore store, DeadlineQueue timers)
{
    // Several tasks are woken when a large attempt finishes, because some may have finished or become small. A task that isn't woken is
    // retried by its own timer.
    private const int WakeCount = 8;

    private readonly Queue<TaskRef> _waiting = [];
    private readonly HashSet<TaskRef> _waitingSet = [];
    private long _bytes;

    /// <summary>Returns true if the workflow's tasks must wait for large attempts to finish.</summary>
    public bool IsFullFor(WorkflowCells cells) => _bytes >= store.Resources.Shares.OfBuffer && BytesOf(cells) > 0;

    /// <summary>Queues a task, which is planned again after large attempts have finished.</summary>
    public void Enqueue(TaskRef task)
    {
        if (_waitingSet.Add(task)) _waiting.Enqueue(task);
    }

    /// <summary>Counts a new claim, whose arguments have just been resolved.</summary>
    public void Add(TrackedClaim claim, WorkflowCells cells)
    {
        var weight = (int)Math.Min(store.Resources.Shares.WeightOf(BytesOf(cells)), int.MaxValue);
        _bytes += weight - claim.LargeBytes;
        claim.LargeBytes = weight;
    }

    /// <summary>Stops counting a claim, and wakes waiting tasks if the claim was large.</summary>
    public void Remove(TrackedClaim claim)
    {
        if (claim.LargeBytes == 0) return;
        _bytes -= claim.LargeBytes;
        if (Assertions.Enabled) Assertions.Check(_bytes >= 0, "the size of a large claim is released only once");
        for (var woken = 0; woken < WakeCount && _waiting.TryDequeue(out var next); woken++)
        {
            _waitingSet.Remove(next);
            timers.Add(next, TimeSpan.Zero);
        }
    }

    // Estimates the size of a workflow's next task from its last one. Returns 0 for a small task.
    private static int BytesOf(WorkflowCells cells) =>
        cells.Run is { } run && Math.Max(run.LastArgumentBytes, run.LastResultBytes) is >= MemoryShares.LargeValueBytes and var bytes
            ? bytes
            : 0;
}
