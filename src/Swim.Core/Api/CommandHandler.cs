using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;
using Swim.Core.Replication.Writers;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>
/// Takes commands in: an owner serves them itself, any other node passes them to the owners in turn until one answers. Every
/// command is answered exactly once, at the latest with a refusal when its time is up.
/// </summary>
internal sealed partial class CommandHandler(
    ReplicaCall call, CellStore store, RunWriter writes, ReplicationAcks acks, Readiness readiness, InitialSync initialSync)
{
    /// <summary>Commands that may wait here at once; more are refused.</summary>
    public const int PendingMax = 50_000;

    /// <summary>The code of the refusal for a workflow that was forgotten at the end of its retention.</summary>
    public const string Collected = "COLLECTED";

    private readonly SortedDictionary<long, Relay> _relays = [];
    private readonly List<(Origin Origin, Command Command)> _deferred = [];
    private readonly SubmitWaits _submits = new(call, store, acks);
    private readonly WaitsByWorkflow<GetWait> _gets = new();
    private readonly SortedDictionary<WorkflowId, long> _endedAt = [];
    private readonly FollowerLooks _looks = new(call, store);
    private long _requests;

    /// <summary>Where this node takes no new work.</summary>
    public required WriterCap Cap { get; init; }

    /// <summary>Says why tasks do not run.</summary>
    public required Explainer Explainer { get; init; }

    /// <summary>Plans what was just written, where that is this node's to do.</summary>
    public required Planner Planner { get; init; }

    /// <summary>What is this node's to do.</summary>
    public required Duties Duties { get; init; }

    /// <summary>Serves what writes the system bucket.</summary>
    public required SystemHandler System { get; init; }

    /// <summary>What is set aside.</summary>
    public Offenders Offenders { get; } = new(call, store, writes);

    /// <summary>A command from this node's own API.</summary>
    public void OnCommand(long commandId, Command command)
    {
        if (_relays.Count >= PendingMax) Answer(commandId, Relay.Busy);
        else if (NeededLevel.OfOwner(command) is > 0 and var least && OwnersOf(command) is []
            && NeededLevel.WhyNot(call, least) is { } old)
            Answer(commandId, old);
        else if (NeededLevel.Of(command) is var level && level <= store.System.Level.Value) Begin(commandId, command, null);
        else if (NeededLevel.WhyNot(call, level) is { } refusal) Answer(commandId, refusal);
        else Begin(commandId, new RaiseLevelCommand(level), command);
    }

    private void Begin(long commandId, Command command, Command? then)
    {
        var request = Forward.NumberOf(call.Placement.Epoch, ++_requests);
        AskNext(request, _relays[request] = new Relay(commandId, command, OwnersOf(command), call.Now.Ticks) { Then = then });
    }

    /// <summary>Another node passes a command on.</summary>
    public void OnForward(NodeId from, Forward forward)
    {
        var origin = new Origin(from, forward.Request);
        if (readiness.IsStrangerTo(from)) Reply(origin, NotYet);
        else Serve(origin, forward.Command);
    }

    /// <summary>An owner answered.</summary>
    public void OnAnswer(NodeId from, ForwardAnswer answer)
    {
        if (_relays.TryGetValue(answer.Request, out var relay)) OnReply(answer.Request, relay, from, answer.Reply);
    }

    /// <summary>The node became ready: what waited for it goes on.</summary>
    public void OnReady()
    {
        var deferred = _deferred.ToList();
        _deferred.Clear();
        foreach (var (origin, command) in deferred) Serve(origin, command);
    }

    /// <summary>Workflows changed, or spread further: answers whoever waited for that.</summary>
    public void Review(IEnumerable<WorkflowId> changed)
    {
        if (_gets.Count == 0 && _submits.Count == 0) return;
        foreach (var workflow in changed)
        {
            if (_gets.Of(workflow) is { } waits) Review(workflow, waits);
            _submits.Review(workflow);
        }
    }

    /// <summary>An owner has confirmed writes of the bucket.</summary>
    public void OnAcked(int bucket)
    {
        if (_gets.Count == 0 && _submits.Count == 0) return;
        var awaited = _gets.InBucket(bucket);
        awaited.AddRange(_submits.InBucket(bucket));
        awaited.SortOnce();
        Review(awaited);
    }

    /// <summary>The bucket is about to be dropped, which every home owner holds: who waits for a change of it has to ask one of those.</summary>
    public void OnDrop(int bucket)
    {
        foreach (var workflow in _gets.InBucket(bucket))
        {
            foreach (var wait in _gets.Of(workflow)!) Reply(wait.Origin, NotOwner);
            _gets.Remove(workflow);
        }

        _submits.OnDrop(bucket);
        foreach (var workflow in _endedAt.Keys.Where(workflow => Buckets.BucketOf(workflow.Place) == bucket).ToList()) _endedAt.Remove(workflow);
    }

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        if (!call.IsDiskFull) _submits.Tend();
        foreach (var workflow in _gets.All()) Review(workflow, _gets.Of(workflow)!);
        _looks.Tend();
        Accounts.Tend();
        Offenders.Tend();

        foreach (var (request, relay) in _relays.ToList())
        {
            if (call.Now.Since(relay.BegunTicks) >= Patience(relay.Command)) GiveUp(request, relay);
            else if (call.Now.Since(relay.AskedTicks) >= AnswerWithin(relay)) AskNext(request, relay);
        }
    }

    private TimeSpan Patience(Command command) => call.Settings.CommandTimeout + Relay.OwnTimeOf(command);

    // An owner may take its time where it was asked to wait: for the end of a workflow, or for a submission's acks. Where none answered, all have
    // much to do, and being asked again and again would add to that.
    private TimeSpan AnswerWithin(Relay relay) => relay.IsRefused ? call.Settings.ForwardTimeout : (call.Settings.ForwardTimeout * (1 << Math.Min(2 * relay.Rounds, 8))) + relay.Command switch
    {
        GetCommand get => get.Wait,
        _ when relay.Asked is { } owner && !call.Placement.IsDown(owner) => call.Settings.AckTimeout + Relay.OwnTimeOf(relay.Command),
        _ => TimeSpan.Zero,
    };

    private void AskNext(long request, Relay relay)
    {
        if (relay.Next >= relay.Owners.Length)
        {
            relay.Owners = OwnersOf(relay.Command);
            relay.Next = 0;
            if (!relay.IsRefused) relay.Rounds++;
            if (relay.Owners.Length == 0) return;
        }

        relay.IsRefused = false;
        relay.Asked = relay.Owners[relay.Next++];
        relay.AskedTicks = call.Now.Ticks;
        call.Send(
            relay.Asked.Value, new Forward(request, NeededLevel.ReadableAt(call.Placement.LevelOf(relay.Asked.Value), relay.Command)));
    }

    // While its disk is full others act for this node, and it is the last that is asked.
    private NodeId[] OwnersOf(Command command)
    {
        var owners = call.Placement.ActingOwners(BucketOf(command));
        if (NeededLevel.OfOwner(command) is > 0 and var least) owners = Array.FindAll(owners, one => call.Placement.LevelOf(one) >= least);
        return call.IsDiskFull && Array.IndexOf(owners, call.Self) < 0 ? [.. owners, call.Self] : [.. owners];
    }

    private void OnReply(long request, Relay relay, NodeId from, Reply reply)
    {
        if (reply is Refused { Reason: RefusalReason.NotFound, Code: not Collected }) relay.Strangers.Add(from);
        var isFinal = reply is not Refused { Reason: RefusalReason.NotFound or RefusalReason.Unavailable } or Refused { Code: Collected } || (call.IsDiskFull && from == call.Self && relay.Next >= relay.Owners.Length);
        if (isFinal || IsUnknownToMost(relay))
        {
            _relays.Remove(request);
            if (reply is LevelAccepted && relay.Then is { } next) Begin(relay.CommandId, next, null);
            else Answer(relay.CommandId, relay.Complete(reply));
        }
        else if (relay.Asked == from && relay.Next < relay.Owners.Length)
        {
            AskNext(request, relay);
        }
        else if (relay.Asked == from)
        {
            relay.IsRefused = true;
        }
    }

    private bool IsUnknownToMost(Relay relay)
    {
        var homes = call.Placement.Map.HomeOwners(BucketOf(relay.Command));
        var unknown = 0;
        foreach (var home in homes) unknown += relay.Strangers.Contains(home) ? 1 : 0;
        return unknown > homes.Length / 2;
    }

    private void GiveUp(long request, Relay relay)
    {
        _relays.Remove(request);
        Answer(relay.CommandId, new Refused(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE",
            "No node that stores this workflow answered in time. 'swim members' shows which nodes are down; if none is, try again later."));
    }

    private void Serve(Origin origin, Command command)
    {
        var isRead = command is GetCommand or LogsCommand or HistoryCommand;
        var id = CommandSubject.IdOf(command);
        using var holding = store.InHand.Take(new Subject(store.Find(id)?.RootId ?? id, (command as ScheduleCommand)?.Name));
        if (Offenders.WhyNot(command, id) is { } setAside) Reply(origin, setAside);
        // Also by who is not ready: that may be the reason.
        else if (command is ExplainCommand explain) Reply(origin, Explainer.Answer(explain));
        else if (readiness is { HasState: true, IsClockOff: true } && !isRead) Reply(origin, ClockMonitor.Refusal);
        else if (!readiness.HasState || (!readiness.IsReady && !isRead)) Defer(origin, command);
        // It does not know yet what the former owners know: neither what there is nor who has a key.
        else if (initialSync.IsUnderWay(BucketOf(command)) && !InjectedBugs.Is(Mutant.NewOwnerKnowsNothing)) Reply(origin, NotYet);
        else Carry(origin, command);
    }

    private void Defer(Origin origin, Command command)
    {
        if (_deferred.Count < PendingMax) _deferred.Add((origin, command));
    }

    private void Carry(Origin origin, Command command)
    {
        Offenders.Delete(command, CommandSubject.IdOf(command));
        switch (command)
        {
            case SubmitCommand submit: Submit(origin, submit); break;
            case GetCommand get: Get(origin, get); break;
            case LogsCommand logs: Reply(origin, Logs(logs)); break;
            case CancelCommand cancel: Cancel(origin, cancel); break;
            case OperateCommand operation: Operate(origin, operation); break;
            case HistoryCommand history: Reply(origin, History(history)); break;
            case ScheduleCommand schedule: Schedule(origin, schedule); break;
            case AdmitCommand admit: Reply(origin, Accounts.Admit(admit)); break;
            case NamespacesCommand namespaces: System.Serve(namespaces, reply => Reply(origin, reply)); break;
            case SignalCommand signal: Signal(origin, signal); break;
            case RemoveMemberCommand remove: System.Serve(remove, reply => Reply(origin, reply)); break;
            case RevokeTokenCommand revoke: System.Serve(revoke, reply => Reply(origin, reply)); break;
            case RaiseLevelCommand raise: System.Serve(raise, reply => Reply(origin, reply)); break;
        }
    }

    private void Plan(WorkflowId workflow)
    {
        if (Duties.Plans(workflow)) Planner.Plan(workflow);
    }

    private void Get(Origin origin, GetCommand get)
    {
        if (Known(get.Namespace, get.Id) is null)
        {
            Reply(origin, Unknown(get.Namespace, get.Id));
            return;
        }

        _gets.Add(get.Id, new GetWait(origin, call.Now.After(get.Wait), get));
        Review(get.Id, _gets.Of(get.Id)!);
    }

    private Reply Logs(LogsCommand logs) =>
        Known(logs.Namespace, logs.Id) is { } cells ? LogViews.Of(cells, logs) : Unknown(logs.Namespace, logs.Id);

    private WorkflowCells? Known(string @namespace, WorkflowId id) =>
        store.Find(id) is { Definition: not null } cells && cells.Submission!.Namespace == @namespace ? cells : null;

    internal static Refused NotOwner =>
        new(RefusalReason.Unavailable, "NOT_OWNER", "The owners of this data have just changed. Try again.");

    private static Refused NotYet =>
        new(RefusalReason.Unavailable, "NOT_YET_HERE", "This node is still copying the workflow's data. Try again.");

    // One that owns the bucket no longer has given away what it knew. Of one that is on its way here nobody may be told that it does not exist.
    private Refused Unknown(string @namespace, WorkflowId id)
    {
        if (!call.Placement.Acts(Buckets.BucketOf(id.Place)) && !call.IsDiskFull) return NotOwner;
        if (FindTombstone(id) is { } tombstone)
            return new(
                RefusalReason.NotFound, Collected,
                $"Workflow {id} ({CellPayloads.Tombstone(tombstone).Outcome.ToString().ToUpperInvariant()}) was deleted after its retention period, or by hand.");
        // While it stands still it is asked about buckets of others too.
        if (!call.Placement.Acts(Buckets.BucketOf(id.Place))) return DiskFull.CannotSay;
        if (store.Find(id) is { IsAboveThisNode: true }) return NeededLevel.NotReadable;
        return store.Find(id) is { IsComplete: false, Submission: { } submission } && submission.Namespace == @namespace
            ? new(RefusalReason.Unavailable, "INCOMPLETE", "This node has not received the whole workflow yet. Try again.")
            : new(RefusalReason.NotFound, "NOT_FOUND", $"There is no workflow {id} in this namespace. Check the ID and the namespace.");
    }

    private Cell? FindTombstone(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place))?.Forgotten.Find(id);

    private void Review(WorkflowId workflow, List<GetWait> waits)
    {
        if (!call.MayTell(Buckets.BucketOf(workflow.Place))) return;
        if (store.Find(workflow) is not { Run: { } run } cells)
        {
            // Forgotten while somebody waited for its end to be durable enough.
            foreach (var wait in waits) Reply(wait.Origin, Unknown("", workflow));
            waits.Clear();
            _gets.Remove(workflow);
            _endedAt.Remove(workflow);
            return;
        }

        using var holding = cells.TakeInHand();
        var level = acks.LevelOf(cells);
        var isShowable = run.Outcome.IsTerminal() && IsDurableEnough(cells, level);
        // An end that is not durable enough is told to nobody yet.
        var isHeldBack = run.Outcome.IsTerminal() && !isShowable;
        if (!run.Outcome.IsTerminal() && !_looks.TryLook(workflow, run, waits.Exists(wait => call.Now.Ticks >= wait.Deadline))) return;
        var isFollowed = waits.Exists(static wait => wait.Get.Known != 0);
        WorkflowView? view = null;
        ulong hash = 0;
        WorkflowView Whole() => view ??= isFollowed ? WorkflowViews.OfFollowed(cells, run, level) : WorkflowViews.Of(cells, run, level);
        waits.RemoveAll(wait =>
        {
            var isDue = isShowable || (!isHeldBack && (call.Now.Ticks >= wait.Deadline || wait.Get.Known != 0));
            if (!isDue) return false;
            if (!isShowable && call.Now.Ticks < wait.Deadline && (hash == 0 ? hash = _looks.FingerprintOf(Whole()) : hash) == wait.Get.Known) return false;
            var shown = WorkflowViews.PartOf(cells, run, level, wait.Get) ?? _looks.Show(Whole(), wait.Get);
            Reply(wait.Origin, PrincipalCodec.ReadableAt(call.Placement.LevelOf(wait.Origin.Node), shown));
            return true;
        });
        if (waits.Count == 0) _gets.Remove(workflow);
    }

    // A new end is shown once it is as durable as the submission's ack, or a second later with what was reached.
    private bool IsDurableEnough(WorkflowCells cells, AckLevel level)
    {
        var asked = cells.Submission!.Ack == AckLevel.None ? AckLevel.K : cells.Submission.Ack;
        if (level >= asked)
        {
            _endedAt.Remove(cells.Id);
            return true;
        }

        if (!_endedAt.TryGetValue(cells.Id, out var since)) _endedAt[cells.Id] = since = call.Now.Ticks;
        if (call.Now.Since(since) < call.Settings.AckTimeout) return false;
        _endedAt.Remove(cells.Id);
        return true;
    }

    private static int BucketOf(Command command) => CommandSubject.BucketOf(command);

    private void Reply(Origin origin, Reply reply) =>
        call.Send(origin.Node, new ForwardAnswer(origin.Request, NeededLevel.ReadableAt(call.Placement.LevelOf(origin.Node), reply)));

    private sealed record GetWait(Origin Origin, long Deadline, GetCommand Get);
}
