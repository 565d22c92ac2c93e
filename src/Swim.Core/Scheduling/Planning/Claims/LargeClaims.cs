using Swim.Core.Cells;
using Swim.Core.Planning.Queue;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Bounds the large arguments and results that are under way for one planner. Planner, executor and the streams between them each have
/// copies, and the number of slots says nothing of their size. Design: docs/internals/state.md.
/// </summary>
internal sealed class LargeClaims(CellStore store, Deadlines retries)
{
    // More than one, since some may have ended or become small meanwhile. Whoever is not woken comes back by its own time.
    private const int WokenByEnd = 8;

    private readonly Queue<TaskRef> _line = [];
    private readonly HashSet<TaskRef> _inLine = [];
    private long _bytes;

    /// <summary>True while the tasks of that workflow have to wait for large ones to end.</summary>
    public bool IsFullFor(WorkflowCells cells) => _bytes >= store.Commons.Shares.OfBuffer && BytesOf(cells) > 0;

    /// <summary>The task is looked at when its turn in the line has come.</summary>
    public void Await(TaskRef task)
    {
        if (_inLine.Add(task)) _line.Enqueue(task);
    }

    /// <summary>The claim is of a task of that workflow whose arguments have just been made.</summary>
    public void Add(ClaimWatch claim, WorkflowCells cells)
    {
        var weight = (int)Math.Min(store.Commons.Shares.WeightOf(BytesOf(cells)), int.MaxValue);
        _bytes += weight - claim.LargeBytes;
        claim.LargeBytes = weight;
    }

    /// <summary>The claim is watched no longer.</summary>
    public void Remove(ClaimWatch claim)
    {
        if (claim.LargeBytes == 0) return;
        _bytes -= claim.LargeBytes;
        for (var woken = 0; woken < WokenByEnd && _line.TryDequeue(out var next); woken++)
        {
            _inLine.Remove(next);
            retries.Add(next, TimeSpan.Zero);
        }
    }

    // The next task of a workflow is taken to be like the last.
    private static int BytesOf(WorkflowCells cells) =>
        cells.Run is { } run && Math.Max(run.LastArgumentBytes, run.LastResultBytes) is >= MemoryShares.LargeValueBytes and var bytes
            ? bytes
            : 0;
}
