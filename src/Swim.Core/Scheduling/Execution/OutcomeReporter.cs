using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The executor's queue of attempt outcomes. It resends each outcome, with backoff, until an owner has it on disk. It then remembers the
/// attempt for a while, so that a delayed dispatch doesn't start it again.
/// </summary>
internal sealed class OutcomeReporter
{
    // About five minutes of retries.
    private const int AdoptedTriesMax = 60;

    private static readonly TimeSpan ResendFirst = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ResendMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<AttemptId, PendingOutcome> _pending = [];

    /// <summary>The attempts of built-in tools whose outcomes are pending, oldest first.</summary>
    private readonly LinkedList<AttemptId> _builtInOrder = [];
    private readonly HashSet<AttemptId> _done = [];
    private readonly Queue<AttemptId> _doneOrder = new();

    /// <summary>The attempts in <c>_done</c> that continued on another node, and may yet come back to finish here.</summary>
    private readonly HashSet<AttemptId> _moved = [];

    /// <summary>The number of unacknowledged outcomes.</summary>
    public int Count => _pending.Count;

    public bool Has(AttemptId attempt) => _pending.ContainsKey(attempt);

    /// <summary>Returns true for an attempt that must not start again.</summary>
    public bool IsDone(AttemptId attempt) => _done.Contains(attempt);

    /// <summary>
    /// Reports the outcome of a built-in tool, first to the planner that dispatched it. If too many are pending, the oldest is dropped.
    /// </summary>
    public void Add(ExecutorContext context, AttemptEnded end, NodeId planner)
    {
        Withdraw(end.Attempt);
        if (_builtInOrder.Count >= SchedulerCore.UnackedMax) Withdraw(_builtInOrder.First!.Value);
        Report(context, _pending[end.Attempt] = new PendingOutcome(end, planner) { BuiltInEntry = _builtInOrder.AddLast(end.Attempt) });
    }

    /// <summary>
    /// Reports a worker's outcome. The planner is <c>NodeId.None</c> for a late outcome, and for an attempt that was adopted from a
    /// reconnecting worker. These outcomes don't count toward <c>UnackedMax</c>, because a worker gets new tasks only from planners that
    /// can acknowledge them.
    /// </summary>
    /// <remarks>
    /// The notice is raised at once if the outcome is the worker's own. Otherwise it waits for the acknowledgment, because only an owner
    /// knows whether a silent worker has taken the attempt to another node.
    /// </remarks>
    public void AddFromWorker(ExecutorContext context, AttemptEnded end, NodeId planner, WorkerAttemptEnded? notice = null)
    {
        // A worker repeats its result if its connection broke before the attempt was released.
        if (_done.Contains(end.Attempt) && !_moved.Contains(end.Attempt)) notice = null;
        if (notice is not null && end.IsFromWorker) context.Outbox.Notify(notice);
        Withdraw(end.Attempt);
        Report(context, _pending[end.Attempt] = new PendingOutcome(end, planner) { Notice = end.IsFromWorker ? null : notice });
    }

    /// <summary>Resends the outcome. Returns false if none is pending.</summary>
    public bool TryResend(ExecutorContext context, AttemptId attempt)
    {
        if (_pending.TryGetValue(attempt, out var pending)) Report(context, pending);
        return pending is not null;
    }

    /// <summary>Stops resending the outcome. Returns false if none was pending.</summary>
    public bool Withdraw(AttemptId attempt)
    {
        if (!_pending.Remove(attempt, out var pending)) return false;
        if (pending.BuiltInEntry is { } entry) _builtInOrder.Remove(entry);
        return true;
    }

    public void OnAck(ExecutorContext context, AttemptEndedAck ack)
    {
        if (!_pending.TryGetValue(ack.Attempt, out var pending)) return;
        // A late outcome is the result that a handler reports after its attempt was abandoned. This message only repeats the acknowledgment
        // of the attempt's first outcome, so the late outcome must stay pending.
        if (ack.AwaitsHandler && pending.End.IsLate) return;
        Withdraw(ack.Attempt);
        MarkDone(ack.Attempt);
        _ = ack.HasMoved ? _moved.Add(ack.Attempt) : _moved.Remove(ack.Attempt);
        if (!ack.HasMoved && pending.Notice is { } notice) context.Outbox.Notify(notice);
    }

    public void OnTick(ExecutorContext context)
    {
        foreach (var pending in _pending.Values.Where(pending => pending.DueTicks <= context.Now.Ticks).ToList())
        {
            // An adopted attempt may belong to a workflow that no longer exists, so its retries are limited.
            if (pending.Planner == NodeId.None && pending.Tries >= AdoptedTriesMax) Withdraw(pending.End.Attempt);
            else Report(context, pending);
        }
    }

    /// <summary>Keeps a delayed dispatch from starting the attempt.</summary>
    public void MarkDone(AttemptId attempt)
    {
        if (!_done.Add(attempt)) return;
        _doneOrder.Enqueue(attempt);
        if (_doneOrder.Count <= SchedulerCore.RememberedMax) return;
        var oldest = _doneOrder.Dequeue();
        _done.Remove(oldest);
        _moved.Remove(oldest);
    }

    private static void Report(ExecutorContext context, PendingOutcome pending)
    {
        context.Send(NextOwner(context.Placement, pending), pending.End);
        pending.DueTicks = context.Now.After(ResendFirst * Math.Min(1 << Math.Min(pending.Tries, 10), ResendMax / ResendFirst));
        pending.Tries++;
    }

    // The outcome goes to the dispatching planner first, and then to each acting owner in turn, because any of them may commit it.
    private static NodeId NextOwner(PlacementView placement, PendingOutcome pending)
    {
        var owners = placement.ActingOwners(Buckets.BucketOf(pending.End.Attempt.Workflow.Place));
        return (pending.Tries == 0 && !placement.IsDown(pending.Planner)) || owners.Length == 0
            ? pending.Planner
            : owners[Math.Max(0, pending.Tries - 1) % owners.Length];
    }

    private sealed class PendingOutcome(AttemptEnded end, NodeId planner)
    {
        public AttemptEnded End => end;
        public NodeId Planner => planner;
        public WorkerAttemptEnded? Notice { get; init; }
        public LinkedListNode<AttemptId>? BuiltInEntry { get; init; }
        public int Tries { get; set; }
        public long DueTicks { get; set; }
    }
}
