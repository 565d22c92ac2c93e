using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Forwards each command to the owners of its bucket, which may include this node, one after another until an owner gives a final reply. It
/// runs on the node that received the command, and <c>CommandServer</c> is its counterpart on the owner.
/// </summary>
/// <remarks>
/// A command is forwarded in these steps:
/// <list type="number">
/// <item><c>CommandRelay.OnCommand</c> receives a client's command, or <c>CommandRelay.SendInternal</c> receives one from another
/// component.</item>
/// <item><c>CommandRelay.Send</c> validates the command. If the command needs a higher language level, a <c>RaiseLevelCommand</c> is
/// forwarded first.</item>
/// <item><c>CommandRelay.StartForwarding</c> creates a <c>RelayedCommand</c> with the acting owners, and
/// <c>CommandRelay.SendToNextOwner</c> sends a <c>Forward</c> message to the first. If a client's command goes to this node,
/// <c>CommandRelay.DeliverLocal</c> delivers it within the turn.</item>
/// <item><c>CommandServer.OnForward</c> serves the command on the owner, which replies with a <c>ForwardAnswer</c>.</item>
/// <item><c>CommandRelay.OnAnswer</c> moves on to the next owner after most Unavailable and NotFound rejections.
/// <c>NotFoundPolicy.Evaluate</c> decides when "not found" is final.</item>
/// <item><c>CommandRelay.OnTick</c> moves on if the owner is down or too slow, starts another round after the last owner, and enforces the
/// overall timeout.</item>
/// <item><c>CommandRelay.Finish</c> passes the final reply to the caller.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>Every command gets exactly one reply, which is a rejection if it times out.</item>
/// <item>A late reply from an earlier owner still counts. Several owners may therefore serve the same command, so serving must be
/// idempotent.</item>
/// <item>A client's change isn't rejected for an unknown workflow while an owner that received the change is up and hasn't replied.</item>
/// <item>Request numbers include the node's epoch, so a reply to an earlier process matches no request.</item>
/// </list>
/// </remarks>
internal sealed class CommandRelay(ReplicaCall call, CellStore store, Absence absence)
{
    /// <summary>The maximum number of commands in progress. Further ones are rejected.</summary>
    public const int PendingMax = 50_000;

    private static readonly Refused Busy =
        new(RefusalReason.ResourceExhausted, "BUSY", "Too many requests are waiting on this node. Try again later, or use another node.");

    private static readonly Refused Unreachable = new(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE",
        "No node that stores this workflow answered in time. 'swim members' shows which nodes are down; if none is, try again later.");

    // Limits the extra time for transferring a large command, so that an owner that hangs can't delay it for long. That owner's reply still
    // counts after the next owner was asked.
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

    /// <summary>
    /// Forwards a command from another component of this core. If the callback hangs or throws, that is attributed to the workflow that is
    /// being processed now.
    /// </summary>
    public void AskForPart(BucketCommand command, Action<Reply> then)
    {
        var subject = store.InHand.Subject;
        Ask(command, isFromClient: false, reply =>
        {
            using var holding = store.InHand.Take(subject);
            // While the disk is full, the callback can't write anything in response, so it gets a rejection.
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

    // The first "not paused" reply starts the search, which then receives all further replies.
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

    // A "deleted" reply may be outdated if the key has been used again. An owner that hasn't replied yet would know that.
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
        if (Assertions.Enabled) Assertions.Check(_relays.ContainsKey(relay.Request), "a command gets only one reply");
        _relays.Remove(relay.Request);
        relay.Answer(reply);
    }

    private TimeSpan ReplyTimeout(Relay relay)
    {
        var settings = call.Settings;
        if (relay is { IsRefused: true, Denial: null }) return settings.ForwardTimeout;
        // If no owner replied in a whole round, they may all be overloaded, so the timeout grows exponentially.
        var timeout = settings.ForwardTimeout * (1 << Math.Min(2 * relay.Rounds, 8));
        // An owner with the only copy of a finished workflow replicates it before it replies.
        if (relay.Command is GetCommand get) return timeout + get.Wait + (relay.Denial is null ? TimeSpan.Zero : settings.AckTimeout);
        // An owner that is up may be waiting for acknowledgments.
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

    // The owners that haven't replied may have what this node is missing.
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

    // An owner that is merely slow may still carry out a change. So only a read may be rejected before every owner has replied or is down.
    private void DenyIfDue(Relay relay)
    {
        var isLate = relay.Command.IsRead && call.Now.Since(relay.AskedTicks) >= ReplyTimeout(relay);
        if (HaveAllAnswered(relay) || isLate) Finish(relay, relay.Denial!);
    }

    // Returns true if this node still stores the workflow although it is no longer an owner. The workflow then certainly exists.
    private bool IsHandingOver(BucketCommand command) => command is WorkflowCommand asked && !call.Placement.Acts(command.Bucket)
        && store.Find(asked.Id)?.Submission?.Namespace == asked.Namespace;
}
