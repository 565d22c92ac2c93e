using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution;

/// <summary>Keeps the end of each attempt until an owner has it on disk, and then remembers for a while that it is done.</summary>
internal sealed class EndReports
{
    // Some five minutes.
    private const int TriesOfAdopted = 60;

    private static readonly TimeSpan ResendFirst = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ResendMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<AttemptId, Ended> _ended = [];
    private readonly HashSet<AttemptId> _ofWorkers = [];
    private readonly HashSet<AttemptId> _done = [];
    private readonly Queue<AttemptId> _doneOrder = new();

    /// <summary>How many ends no owner has confirmed.</summary>
    public int Count => _ended.Count;

    /// <summary>True while the end is reported.</summary>
    public bool Has(AttemptId attempt) => _ended.ContainsKey(attempt);

    /// <summary>True for an attempt that must not begin again.</summary>
    public bool IsDone(AttemptId attempt) => _done.Contains(attempt);

    /// <summary>Reports the end of a built-in tool, first to the planner that dispatched it.</summary>
    public void Add(ExecutorCall call, AttemptEnded end, NodeId planner)
    {
        while (_ended.Count - _ofWorkers.Count >= SchedulerCore.UnackedMax) Withdraw(_ended.Keys.First(id => !_ofWorkers.Contains(id)));
        Report(call, _ended[end.Attempt] = new Ended(end, planner));
    }

    /// <summary>
    /// The same for a worker; the planner is none where it brought the attempt along. These take no room from other ends: a worker gets
    /// new tasks only from planners that can confirm them.
    /// </summary>
    public void AddOfWorker(ExecutorCall call, AttemptEnded end, NodeId planner)
    {
        _ofWorkers.Add(end.Attempt);
        Report(call, _ended[end.Attempt] = new Ended(end, planner));
    }

    /// <summary>Reports the end once more; false where none is kept.</summary>
    public bool TryRepeat(ExecutorCall call, AttemptId attempt)
    {
        if (_ended.TryGetValue(attempt, out var ended)) Report(call, ended);
        return ended is not null;
    }

    /// <summary>Reports the end no longer; false where none was kept.</summary>
    public bool Withdraw(AttemptId attempt)
    {
        _ofWorkers.Remove(attempt);
        return _ended.Remove(attempt);
    }

    /// <summary>An owner has the end.</summary>
    public void OnAck(AttemptEndedAck ack)
    {
        // This repeats the answer to the attempt's first end.
        if (ack.AwaitsHandler && _ended.GetValueOrDefault(ack.Attempt)?.End.IsLate == true) return;
        if (Withdraw(ack.Attempt)) Remember(ack.Attempt);
    }

    /// <summary>Time has passed.</summary>
    public void Tend(ExecutorCall call)
    {
        foreach (var ended in _ended.Values.Where(ended => ended.DueTicks <= call.Now.Ticks).ToList())
        {
            // What a worker brought along may be of a workflow that nobody has.
            if (ended.Planner == NodeId.None && ended.Tries >= TriesOfAdopted) Withdraw(ended.End.Attempt);
            else Report(call, ended);
        }
    }

    /// <summary>The attempt must not begin.</summary>
    public void Remember(AttemptId attempt)
    {
        if (!_done.Add(attempt)) return;
        _doneOrder.Enqueue(attempt);
        if (_doneOrder.Count > SchedulerCore.RememberedMax) _done.Remove(_doneOrder.Dequeue());
    }

    private static void Report(ExecutorCall call, Ended ended)
    {
        var to = NextOwner(call.Placement, ended);
        var isRead = ended.End.IsPlain || call.Placement.LevelOf(to) >= WorkerTool.Level;
        if (!isRead && ended.End.Notes is { } notes) call.Send(call.PlannerOf(notes.Attempt), notes);
        // An older owner would take a late end for that of the task.
        if (!ended.End.IsLate || call.Placement.LevelOf(to) >= LanguageLevel.OfLongOperation)
            call.Send(to, isRead ? ended.End : new AttemptEnded(ended.End.Attempt, ended.End.Outcome));
        ended.DueTicks = call.Now.After(ResendFirst * Math.Min(1 << Math.Min(ended.Tries, 10), ResendMax / ResendFirst));
        ended.Tries++;
    }

    // To whoever dispatched it first, then to each acting owner in turn: any of them may commit it.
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
