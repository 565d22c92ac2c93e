using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Forwards each command to the owners of its bucket, which may include this node, one after another until one answers. Every command gets
/// exactly one reply, which is a rejection if it times out.
/// </summary>
internal sealed class CommandRelay(ReplicaCall call, CellStore store, Absence absence)
{
    /// <summary>Commands that may wait here at once; more are refused.</summary>
    public const int PendingMax = 50_000;

    private static readonly Refused Busy =
        new(RefusalReason.ResourceExhausted, "BUSY", "Too many requests are waiting on this node. Try again later, or use another node.");

    private static readonly Refused Unreachable = new(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE",
        "No node that stores this workflow answered in time. 'swim members' shows which nodes are down; if none is, try again later.");

    // An owner that hangs must not hold a large command for long. Its answer still counts after the next one was asked.
    private static readonly TimeSpan TransferWaitMax = TimeSpan.FromSeconds(3);

    private readonly Dictionary<long, Relay> _relays = [];
    private long _requests;
    private bool _isDeliveringLocal;

    /// <summary>Forwards a command from this node's API, and puts its reply in the outbox.</summary>
    public void OnCommand(long commandId, BucketCommand command) => Ask(command, isFromClient: true, reply =>
        call.Outbox.Add(new Answer(commandId, reply) { ServedHere = _isDeliveringLocal ? command : null }));

    /// <summary>Delivers the commands and replies that this node has sent to itself. Returns false if there were none.</summary>
    public bool DeliverLocal(CommandServer server)
    {
        if (call.Own.Count == 0) return false;
        _isDeliveringLocal = true;
        while (call.Own.TryDequeue(out var message))
        {
            if (message is ForwardAnswer answer) OnAnswer(call.Self, answer);
            else if (message is Forward { Command: BucketCommand command, Request: var request })
                server.OnForward(new Origin(call.Self, request) { IsOwn = true }, command);
        }

        _isDeliveringLocal = false;
        return true;
    }

    /// <summary>Forwards a command from another component of this core. The callback runs on behalf of the same workflow.</summary>
    public void AskForPart(BucketCommand command, Action<Reply> then)
    {
        var subject = store.InHand.Subject;
        Ask(command, isFromClient: false, reply =>
        {
            using var holding = store.InHand.Take(subject);
            // While the disk is full, nothing that an answer leads to can be written.
            then(call.IsDiskFull ? DiskFull.CannotSay : reply);
        });
    }

    public void OnAnswer(NodeId from, ForwardAnswer answer)
    {
        if (!_relays.TryGetValue(answer.Request, out var relay)) return;
        relay.OnAnswered(from, answer.Reply);
        if (UpdatePauseSearch(relay, from, answer.Reply) is { } search) Continue(relay, search);
        else if (MayBeOutdated(relay, answer.Reply)) relay.AwaitOverdue((Refused)answer.Reply);
        else if (IsFinal(answer.Reply)) Finish(relay, relay.Complete(answer.Reply));
        else if (CountNotFound(relay, from, answer.Reply) is { } verdict) Finish(relay, verdict);
        else if (relay is { Denial: not null, HasNext: false }) DenyIfDue(relay);
        else if (IsLastResort(relay, from)) Finish(relay, AsLastResort(answer.Reply));
        else if (relay.Asked == from && relay.HasNext) AskNext(relay);
        else if (relay.Asked == from) relay.IsRefused = true;
    }

    public void Tend()
    {
        foreach (var relay in _relays.Values.OrderBy(static relay => relay.Request).ToList())
        {
            var timeout = call.Settings.CommandTimeout + relay.Command.OwnTime + relay.Command.TransferTime;
            if (relay.PauseSearch is { } search) Continue(relay, search);
            else if (call.Now.Since(relay.BegunTicks) >= timeout)
                Finish(relay, (relay.Command.IsRead ? relay.Denial : null) ?? Unreachable);
            else if (relay is { Denial: not null, HasNext: false }) DenyIfDue(relay);
            else if (call.Now.Since(relay.AskedTicks) >= ReplyTimeout(relay) || AwaitsDownOwner(relay)) AskNext(relay);
        }
    }

    private static bool IsFinal(Reply reply) => reply is Refused { Code: WorkflowFinder.Collected or JournalAgreement.NoQuorum }
            or not Refused { Reason: RefusalReason.NotFound or RefusalReason.Unavailable };

    // The first "not paused" starts the search, which then receives all further answers.
    private PauseSearch? UpdatePauseSearch(Relay relay, NodeId from, Reply reply)
    {
        if (relay.Command is not ResumeClusterCommand) return null;
        if (reply is ClusterResumed { WasPaused: false } notPaused) relay.PauseSearch ??= new PauseSearch(call, relay, from, notPaused);
        relay.PauseSearch?.OnAnswer(from, reply);
        return relay.PauseSearch;
    }

    private void Continue(Relay relay, PauseSearch search)
    {
        if (search.IsFinished) Finish(relay, search.Reply);
        else search.SendIfDue();
    }

    // The key may have been used again, which an owner that has yet to answer would know.
    private bool MayBeOutdated(Relay relay, Reply reply) =>
        relay.IsFromClient && reply is Refused { Code: WorkflowFinder.Collected } && !HaveAllAnswered(relay);

    private Refused? WhyNot(BucketCommand command, int level)
    {
        if (_relays.Count >= PendingMax) return Busy;
        if (command.OwnerLevel > 0 && OwnersOf(command) is [] && NeededLevel.WhyNot(call, command.OwnerLevel) is { } old) return old;
        return level <= store.System.Level.Value ? null : NeededLevel.WhyNot(call, level);
    }

    // If the command needs a language level that the cluster doesn't use yet, the level is raised first.
    private void Ask(BucketCommand command, bool isFromClient, Action<Reply> answer)
    {
        var level = NeededLevel.Of(command, command.LeastLevel);
        if (WhyNot(command, level) is { } refusal) answer(refusal);
        else if (level <= store.System.Level.Value) Begin(command, answer, isFromClient, mayServeInTurn: isFromClient);
        else Begin(new RaiseLevelCommand(level), AfterRaise);

        void AfterRaise(Reply reply)
        {
            if (reply is LevelAccepted) Begin(command, answer, isFromClient);
            else answer(reply);
        }
    }

    private void Begin(BucketCommand command, Action<Reply> answer, bool isFromClient = false, bool mayServeInTurn = false)
    {
        // This node has the caller's previous view, so the owner can omit unchanged tasks.
        if (command is GetCommand { Seen: not null, Page: null } get) command = get with { TakesChanges = true };
        var request = Forward.NumberOf(call.Placement.Epoch, ++_requests);
        AskNext(_relays[request] = new Relay(request, command, answer, call.Now.Ticks)
        {
            Owners = OwnersOf(command),
            MayServeInTurn = mayServeInTurn,
            IsFromClient = isFromClient,
        });
    }

    private void Finish(Relay relay, Reply reply)
    {
        _relays.Remove(relay.Request);
        relay.Answer(reply);
    }

    private TimeSpan ReplyTimeout(Relay relay)
    {
        var settings = call.Settings;
        if (relay is { IsRefused: true, Denial: null }) return settings.ForwardTimeout;
        // If no owner answered, all may be overloaded, so back off exponentially.
        var timeout = settings.ForwardTimeout * (1 << Math.Min(2 * relay.Rounds, 8));
        // An owner with the only copy of a finished workflow replicates it before it replies.
        if (relay.Command is GetCommand get) return timeout + get.Wait + (relay.Denial is null ? TimeSpan.Zero : settings.AckTimeout);
        // An owner that is up may be waiting for acknowledgements.
        var transfer = relay.Command.TransferTime < TransferWaitMax ? relay.Command.TransferTime : TransferWaitMax;
        return relay.Asked is null ? timeout : timeout + settings.AckTimeout + relay.Command.OwnTime + transfer;
    }

    private void AskNext(Relay relay)
    {
        if (!relay.HasNext)
        {
            (relay.Owners, relay.Next) = (OwnersOf(relay.Command), 0);
            if (!relay.IsRefused) relay.Rounds++;
            if (!relay.HasNext) return;
        }

        if (relay is { IsAnswered: false, Asked: { } silent }) relay.Overdue.Add(silent);
        relay.IsAnswered = false;
        relay.IsRefused = false;
        relay.Asked = relay.Owners[relay.Next++];
        relay.AskedTicks = call.Now.Ticks;
        call.Send(relay.Asked.Value, new Forward(relay.Request, relay.Command), relay.MayServeInTurn);
    }

    // While this node's disk is full, other nodes stand in for it, so it is asked last.
    private NodeId[] OwnersOf(BucketCommand command)
    {
        var owners = call.Placement.ActingOwners(command.Bucket);
        if (command.OwnerLevel is > 0 and var least) owners = Array.FindAll(owners, one => call.Placement.LevelOf(one) >= least);
        if (Array.IndexOf(owners, command.FirstAsked) > 0) owners = [.. owners.OrderBy(owner => owner != command.FirstAsked)];
        return call.IsDiskFull && Array.IndexOf(owners, call.Self) < 0 ? [.. owners, call.Self] : owners;
    }

    private bool IsLastResort(Relay relay, NodeId from) => call.IsDiskFull && from == call.Self && !relay.HasNext;

    // Owners that have not answered may have what this one lacks.
    private static Reply AsLastResort(Reply refusal) =>
        refusal is Refused { Reason: RefusalReason.NotFound } ? DiskFull.CannotSay : refusal;

    private bool AwaitsDownOwner(Relay relay) => relay.Asked is { } owner && call.Placement.IsDown(owner);

    private bool HaveAllAnswered(Relay relay) => (relay.IsAnswered || AwaitsDownOwner(relay)) && relay.Overdue.All(call.Placement.IsDown);

    private Refused? CountNotFound(Relay relay, NodeId from, Reply reply)
    {
        if (reply is not Refused { Reason: RefusalReason.NotFound } unknown || relay.Denial?.Code == WorkflowFinder.Collected) return null;
        relay.NotFoundBy.Add(from);
        var verdict = absence.Judge(relay, unknown);
        if (verdict != unknown || !relay.IsFromClient) return verdict;
        if (unknown.Code == "TASK_NOT_FOUND") return verdict;

        // Just after a partition, only one owner or a former stand-in may have the workflow, so the remaining owners are asked too.
        if (!relay.IsReplicating && !IsHandingOver(relay.Command)) relay.Denial = verdict;
        return null;
    }

    // An owner that is only slow may still carry out a change, so none is denied before that owner has answered or is down.
    private void DenyIfDue(Relay relay)
    {
        var isLate = relay.Command.IsRead && call.Now.Since(relay.AskedTicks) >= ReplyTimeout(relay);
        if (HaveAllAnswered(relay) || isLate) Finish(relay, relay.Denial!);
    }

    private bool IsHandingOver(BucketCommand command) => command is WorkflowCommand asked && !call.Placement.Acts(command.Bucket)
        && store.Find(asked.Id)?.Submission?.Namespace == asked.Namespace;
}
