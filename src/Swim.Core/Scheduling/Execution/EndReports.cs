using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution;

/// <summary>
/// The executor's queue of attempt outcomes. It resends each outcome, with backoff, until an owner has it on disk. It then remembers the
/// attempt for a while, so that a delayed dispatch doesn't start it again.
/// </summary>
internal sealed class EndReports
{
    // About five minutes of retries.
    private const int AdoptedTriesMax = 60;

    private static readonly TimeSpan ResendFirst = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ResendMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<AttemptId, Ended> _ended = [];
    private readonly HashSet<AttemptId> _fromWorkers = [];
    private readonly HashSet<AttemptId> _done = [];
    private readonly Queue<AttemptId> _doneOrder = new();

    /// <summary>The number of unacknowledged outcomes.</summary>
    public int Count => _ended.Count;

    public bool Has(AttemptId attempt) => _ended.ContainsKey(attempt);

    /// <summary>Returns true for an attempt that must not start again.</summary>
    public bool IsDone(AttemptId attempt) => _done.Contains(attempt);

    /// <summary>Reports the outcome of a built-in tool, first to the planner that dispatched it.</summary>
    public void Add(ExecutorCall call, AttemptEnded end, NodeId planner)
    {
        while (_ended.Count - _fromWorkers.Count >= SchedulerCore.UnackedMax) Withdraw(_ended.Keys.First(id => !_fromWorkers.Contains(id)));
        Report(call, _ended[end.Attempt] = new Ended(end, planner));
    }

    /// <summary>
    /// Reports a worker's outcome. The planner is None for an attempt that was adopted from a reconnecting worker. These outcomes don't
    /// count toward the limit, because a worker gets new tasks only from planners that can acknowledge them.
    /// </summary>
    public void AddOfWorker(ExecutorCall call, AttemptEnded end, NodeId planner)
    {
        _fromWorkers.Add(end.Attempt);
        Report(call, _ended[end.Attempt] = new Ended(end, planner));
    }

    /// <summary>Resends the outcome. Returns false if none is pending.</summary>
    public bool TryRepeat(ExecutorCall call, AttemptId attempt)
    {
        if (_ended.TryGetValue(attempt, out var ended)) Report(call, ended);
        return ended is not null;
    }

    /// <summary>Stops resending the outcome. Returns false if none was pending.</summary>
    public bool Withdraw(AttemptId attempt)
    {
        _fromWorkers.Remove(attempt);
        return _ended.Remove(attempt);
    }

    public void OnAck(AttemptEndedAck ack)
    {
        // This is a repeated acknowledgment of the attempt's first outcome. The handler's late outcome is still unacknowledged.
        if (ack.AwaitsHandler && _ended.GetValueOrDefault(ack.Attempt)?.End.IsLate == true) return;
        if (Withdraw(ack.Attempt)) Remember(ack.Attempt);
    }

    public void Tend(ExecutorCall call)
    {
        foreach (var ended in _ended.Values.Where(ended => ended.DueTicks <= call.Now.Ticks).ToList())
        {
            // An adopted attempt may belong to a workflow that no longer exists, so its retries are limited.
            if (ended.Planner == NodeId.None && ended.Tries >= AdoptedTriesMax) Withdraw(ended.End.Attempt);
            else Report(call, ended);
        }
    }

    /// <summary>Keeps a delayed dispatch from starting the attempt.</summary>
    public void Remember(AttemptId attempt)
    {
        if (!_done.Add(attempt)) return;
        _doneOrder.Enqueue(attempt);
        if (_doneOrder.Count > SchedulerCore.RememberedMax) _done.Remove(_doneOrder.Dequeue());
    }

    private static void Report(ExecutorCall call, Ended ended)
    {
        var to = NextOwner(call.Placement, ended);
        var canDecode = ended.End.IsPlain || call.Placement.LevelOf(to) >= WorkerTool.Level;
        if (!canDecode && ended.End.Notes is { } notes) call.Send(call.PlannerOf(notes.Attempt), notes);
        // An owner of an older release would mistake a late outcome for the task's result.
        if (!ended.End.IsLate || call.Placement.LevelOf(to) >= LanguageLevel.OfLongOperation)
            call.Send(to, canDecode ? ended.End : new AttemptEnded(ended.End.Attempt, ended.End.Outcome));
        ended.DueTicks = call.Now.After(ResendFirst * Math.Min(1 << Math.Min(ended.Tries, 10), ResendMax / ResendFirst));
        ended.Tries++;
    }

    // The outcome goes to the dispatching planner first, and then to each acting owner in turn, because any of them may commit it.
    private static NodeId NextOwner(Placement placement, Ended ended)
    {
        var owners = placement.ActingOwners(Buckets.BucketOf(ended.End.Attempt.Workflow.Place));
        return (ended.Tries == 0 && !placement.IsDown(ended.Planner)) || owners.Length == 0
            ? ended.Planner
            : owners[Math.Max(0, ended.Tries - 1) % owners.Length];
    }

    private sealed class Ended(AttemptEnded end, NodeId planner)
    {
        public AttemptEnded End => end;
        public NodeId Planner => planner;
        public int Tries { get; set; }
        public long DueTicks { get; set; }
    }
}
