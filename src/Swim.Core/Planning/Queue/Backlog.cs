using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Queue;

/// <summary>Counts the tasks of a planner that have not started, ready or not, and refuses submissions while they are too many.</summary>
internal sealed class Backlog(ReplicaState state)
{
    private const double ComeBackSecondsMax = 30;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Dictionary<WorkflowId, int> _counts = [];
    private (long SinceTicks, long Started, double PerSecond) _rate;
    private object? _placement;

    public long Count { get; private set; }

    /// <summary>The answer to a new submission; null while there is room.</summary>
    public Refused? Refusal => Count < state.Settings.BacklogMax ? null : new Refused(RefusalReason.ResourceExhausted, "QUEUE_FULL",
        $"{Count} tasks wait on {state.Placement.NameOf(state.Self)}; its limit is {state.Settings.BacklogMax} (--max-queued). "
        + $"Try again in {ComeBack.TotalSeconds} s, or add slots or workers.")
    { RetryAfter = ComeBack };

    // When there is room again at the recent rate. Where nothing moves, one a second is assumed.
    private TimeSpan ComeBack => TimeSpan.FromSeconds(
        Math.Min(ComeBackSecondsMax, Math.Ceiling((Count - state.Settings.BacklogMax + 1) / Math.Max(1, _rate.PerSecond))));

    /// <summary>The workflow was planned.</summary>
    public void Follow(WorkflowId id, RunState run)
    {
        var count = run.CountOf(TaskState.Pending) + run.CountOf(TaskState.RetryWait);
        var more = count - _counts.GetValueOrDefault(id);
        Count += more;
        _rate.Started += Math.Max(0, -more);
        if (run.Outcome.IsTerminal()) _counts.Remove(id);
        else _counts[id] = count;
    }

    /// <summary>Takes out the workflows that this node plans no more; null for none. Looks only now and then.</summary>
    public HashSet<WorkflowId>? TakeGone()
    {
        var passed = state.Now.Since(_rate.SinceTicks);
        if (passed >= Period) _rate = (state.Now.Ticks, 0, _rate.Started / passed.TotalSeconds);
        else if (ReferenceEquals(_placement, state.Placement)) return null;
        _placement = state.Placement;
        var gone = _counts.Keys.Where(IsGone).ToHashSet();
        foreach (var id in gone) Count -= _counts.Remove(id, out var count) ? count : 0;
        return gone.Count > 0 ? gone : null;
    }

    // One may have ended while this node was not ready to plan.
    private bool IsGone(WorkflowId id) =>
        state.Store.Find(id) is not { Run: { } run } cells || !state.Plans(cells) || run.Outcome.IsTerminal();
}
