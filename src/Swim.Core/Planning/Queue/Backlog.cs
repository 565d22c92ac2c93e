using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>Counts the tasks of a planner that have not started, ready or not, and refuses submissions while they are too many.</summary>
internal sealed class Backlog(ReplicaCall call, CellStore store)
{
    private const double ComeBackSecondsMax = 30;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Dictionary<WorkflowId, (string Namespace, int Workflows, int Tasks)> _counts = [];
    private (long SinceTicks, long Started, double PerSecond) _rate;
    private object? _placement;

    public long Count { get; private set; }

    public NamespaceShares Shares { get; } = new(call, store);

    /// <summary>The answer to a new submission; null while there is room.</summary>
    public Refused? Refusal => Count < call.Settings.BacklogMax ? null : new Refused(RefusalReason.ResourceExhausted, "QUEUE_FULL",
        $"{Count} tasks wait on {call.Placement.NameOf(call.Self)}; its limit is {call.Settings.BacklogMax} (--max-queued). "
        + $"Try again in {ComeBack.TotalSeconds} s, or add slots or workers.")
    { RetryAfter = ComeBack };

    // When there is room again at the recent rate. Where nothing moves, one a second is assumed.
    private TimeSpan ComeBack => TimeSpan.FromSeconds(
        Math.Min(ComeBackSecondsMax, Math.Ceiling((Count - call.Settings.BacklogMax + 1) / Math.Max(1, _rate.PerSecond))));

    /// <summary>The workflow was planned.</summary>
    public void Follow(WorkflowCells cells, RunState run)
    {
        var (count, hasEnded) = (cells.AwaitsParent ? 0 : CountOf(run), run.Outcome.IsTerminal());
        var isNew = !_counts.TryGetValue(cells.Id, out var before) && cells.Lineage is null;
        var (more, workflows) = (count - before.Tasks, hasEnded || cells.Lineage is not null ? 0 : 1);
        Count += more;
        _rate.Started += Math.Max(0, -more);
        Shares.Add(cells.Submission!.Namespace, workflows - before.Workflows, more, isNew ? cells.Id : null);
        if (hasEnded) _counts.Remove(cells.Id);
        else _counts[cells.Id] = (cells.Submission.Namespace, workflows, count);
    }

    /// <summary>Takes out the workflows that this node plans no more; null for none. Looks only now and then.</summary>
    public HashSet<WorkflowId>? TakeGone()
    {
        var passed = call.Now.Since(_rate.SinceTicks);
        if (passed >= Period) _rate = (call.Now.Ticks, 0, _rate.Started / passed.TotalSeconds);
        else if (ReferenceEquals(_placement, call.Placement)) return null;
        _placement = call.Placement;
        var gone = _counts.Keys.Where(IsGone).ToHashSet();
        foreach (var id in gone) Drop(id);
        return gone.Count > 0 ? gone : null;
    }

    // A job that is not due yet asks nothing of the workers.
    private static int CountOf(RunState run) => Jobs.IsDelayed(run.Definition) && !run[Jobs.Wait].IsTerminal()
        ? 0
        : run.CountOf(TaskState.Pending) + run.CountOf(TaskState.RetryWait);

    private void Drop(WorkflowId id)
    {
        _counts.Remove(id, out var gone);
        Count -= gone.Tasks;
        Shares.Add(gone.Namespace, -gone.Workflows, -gone.Tasks);
    }

    // One may have ended while this node was not ready to plan. A child of a deleted workflow stays until it is collected.
    private bool IsGone(WorkflowId id) =>
        store.Find(id) is not { Run: { } run, Root: not null } cells || !call.Plans(cells) || run.Outcome.IsTerminal();
}
