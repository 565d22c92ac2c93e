using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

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
/// <item><c>CommandRelay.Send</c> creates a <c>RelayedCommand</c> with the acting owners, and <c>CommandRelay.SendToNextOwner</c> sends a
/// <c>Forward</c> message to the first. If a client's command goes to this node, <c>CommandRelay.DeliverLocal</c> delivers it within the
/// turn.</item>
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
internal sealed class CommandRelay(TurnContext turn, CellStore store, NotFoundPolicy notFoundPolicy)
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

    private readonly Dictionary<long, RelayedCommand> _relayByRequest = [];
    private long _requestCount;
    private bool _isDeliveringLocal;

    /// <summary>
    /// Forwards a command from this node's API, and puts its reply in the outbox. Only these commands can bring new data into the cluster,
    /// so only they are checked against the language level.
    /// </summary>
    public void OnCommand(long commandId, BucketCommand command)
    {
        var level = store.System.Level.Value;
        if ((LevelRequirements.CheckActive(command.RequiredLevel, level) ?? ExtremeNumberGate.Check(command, level)) is { } rejection)
        {
            turn.Outbox.Add(new Answer(commandId, rejection));
            return;
        }

        command = SpellingGate.Filter(command, level);
        Send(command, isFromClient: true, mayServeInTurn: true, reply =>
            turn.Outbox.Add(new Answer(commandId, reply) { LocalCommand = _isDeliveringLocal ? command : null }));
    }

    /// <summary>Delivers the commands and replies that this node has sent to itself. Returns false if there were none.</summary>
    public bool DeliverLocal(CommandServer server)
    {
        if (turn.LocalMessages.Count == 0) return false;
        _isDeliveringLocal = true;
        while (turn.LocalMessages.TryDequeue(out var message))
        {
            if (message is ForwardAnswer answer) OnAnswer(turn.Self, answer);
            else if (message is Forward { Command: BucketCommand command, Request: var request })
                server.OnForward(new CommandOrigin(turn.Self, request) { IsLocal = true }, command);
        }

        _isDeliveringLocal = false;
        return true;
    }

    /// <summary>
    /// Forwards a command from another component of this core. If the callback hangs or throws, that is attributed to the workflow that is
    /// being processed now.
    /// </summary>
    public void SendInternal(BucketCommand command, Action<Reply> onReply)
    {
        var subject = store.CurrentWork.Subject;
        Send(command, isFromClient: false, mayServeInTurn: false, reply =>
        {
            using var subjectScope = store.CurrentWork.BeginScope(subject);
            // While the disk is full, the callback can't write anything in response, so it gets a rejection.
            onReply(turn.IsDiskFull ? DiskFullRejections.StateUnknown : reply);
        });
    }

    /// <summary>
    /// Forwards a command on behalf of a workflow method. A reply of "not found" is as certain as for a client, but even this node serves
    /// the command only after the current log record is durable. The callback must not write.
    /// </summary>
    public void SendForMethod(BucketCommand command, Action<Reply> onReply) =>
        Send(command, isFromClient: true, mayServeInTurn: false, onReply);

    public void OnAnswer(NodeId from, ForwardAnswer answer)
    {
        if (!_relayByRequest.TryGetValue(answer.Request, out var relay)) return;
        relay.RecordReply(from, answer.Reply);

        // The first case that applies decides whether the command finishes, waits or moves on to the next owner. `UpdatePauseSearch` and
        // `CountNotFound` also record the reply in `relay`.
        if (UpdatePauseSearch(relay, from, answer.Reply) is { } search) ContinuePauseSearch(relay, search);
        else if (MayBeOutdated(relay, answer.Reply)) relay.AwaitOverdue((Refused)answer.Reply);
        else if (IsFinal(answer.Reply)) Finish(relay, relay.WithUnchangedTasks(answer.Reply));
        else if (CountNotFound(relay, from, answer.Reply) is { } finalReply) Finish(relay, finalReply);
        else if (relay is { PendingNotFound: not null, HasNext: false }) FinishNotFoundIfDue(relay);
        else if (IsLastResort(relay, from)) Finish(relay, AsLastResort(answer.Reply));
        else if (relay.CurrentOwner == from && relay.HasNext) SendToNextOwner(relay);
        else if (relay.CurrentOwner == from) relay.IsRoundRejected = true;
    }

    public void OnTick()
    {
        foreach (var relay in _relayByRequest.Values.OrderBy(static relay => relay.Request).ToList())
        {
            var timeout = turn.Settings.CommandTimeout + relay.Command.ServiceTime + relay.Command.TransferTime;
            if (relay.PauseSearch is { } search) ContinuePauseSearch(relay, search);
            else if (turn.Now.Since(relay.StartTicks) >= timeout)
                Finish(relay, relay is { Command.IsRead: true, PendingNotFound: not null } ? notFoundPolicy.Conclude(relay) : Unreachable);
            else if (relay is { PendingNotFound: not null, HasNext: false }) FinishNotFoundIfDue(relay);
            else if (turn.Now.Since(relay.SentTicks) >= ReplyTimeout(relay) || AwaitsDownOwner(relay)) SendToNextOwner(relay);
        }
    }

    // A rejection as NotFound or Unavailable lets another owner try, unless the workflow was deleted (`Collected`) or lacks a quorum.
    private static bool IsFinal(Reply reply) => reply is Refused { Code: WorkflowFinder.Collected or JournalAgreement.NoQuorum }
            or not Refused { Reason: RefusalReason.NotFound or RefusalReason.Unavailable };

    // A command that resumes a restored cluster is sent to all members if an owner replies "not paused". That reply starts the search,
    // which then receives all further replies.
    private PauseSearch? UpdatePauseSearch(RelayedCommand relay, NodeId from, Reply reply)
    {
        if (relay.Command is not ResumeClusterCommand) return null;
        if (reply is ClusterResumed { WasPaused: false } notPaused) relay.PauseSearch ??= new PauseSearch(turn, relay, from, notPaused);
        relay.PauseSearch?.OnAnswer(from, reply);
        return relay.PauseSearch;
    }

    private void ContinuePauseSearch(RelayedCommand relay, PauseSearch search)
    {
        if (search.IsFinished) Finish(relay, search.Reply);
        else search.SendIfDue();
    }

    // A "deleted" reply may be outdated if the key has been used again. An owner that hasn't replied yet would know that.
    private bool MayBeOutdated(RelayedCommand relay, Reply reply) =>
        relay.IsFromClient && reply is Refused { Code: WorkflowFinder.Collected } && !HaveAllAnswered(relay);

    private void Send(BucketCommand command, bool isFromClient, bool mayServeInTurn, Action<Reply> onReply)
    {
        if (_relayByRequest.Count >= PendingMax)
        {
            onReply(Busy);
            return;
        }

        // This node has the caller's previous view, so the owner can omit unchanged tasks.
        if (command is GetCommand { Seen: not null, Page: null } get) command = get with { AcceptsDelta = true };
        var request = Forward.NumberOf(turn.Placement.Epoch, ++_requestCount);
        SendToNextOwner(_relayByRequest[request] = new RelayedCommand(request, command, onReply, turn.Now.Ticks)
        {
            Owners = OwnersOf(command),
            MayServeInTurn = mayServeInTurn,
            IsFromClient = isFromClient,
        });
    }

    private void Finish(RelayedCommand relay, Reply reply)
    {
        if (Assertions.Enabled) Assertions.Check(_relayByRequest.ContainsKey(relay.Request), "a command gets only one reply");
        _relayByRequest.Remove(relay.Request);
        relay.OnReply(reply);
    }

    private TimeSpan ReplyTimeout(RelayedCommand relay)
    {
        var settings = turn.Settings;
        if (relay is { IsRoundRejected: true, PendingNotFound: null }) return settings.ForwardTimeout;
        // If no owner replied in a whole round, they may all be overloaded, so the timeout grows exponentially.
        var timeout = settings.ForwardTimeout * (1 << Math.Min(2 * relay.TimedOutRounds, 8));
        // An owner with the only copy of a finished workflow replicates it before it replies.
        if (relay.Command is GetCommand get)
            return timeout + get.Wait + (relay.PendingNotFound is null ? TimeSpan.Zero : settings.AckTimeout);
        // An owner that is up may be waiting for acknowledgments.
        var transfer = relay.Command.TransferTime < TransferWaitMax ? relay.Command.TransferTime : TransferWaitMax;
        return relay.CurrentOwner is null ? timeout : timeout + settings.AckTimeout + relay.Command.ServiceTime + transfer;
    }

    private void SendToNextOwner(RelayedCommand relay)
    {
        if (!relay.HasNext)
        {
            (relay.Owners, relay.NextOwnerIndex) = (OwnersOf(relay.Command), 0);
            if (!relay.IsRoundRejected) relay.TimedOutRounds++;
            if (!relay.HasNext) return;
        }

        if (relay is { HasCurrentReplied: false, CurrentOwner: { } silentOwner }) relay.Overdue.Add(silentOwner);
        relay.HasCurrentReplied = false;
        relay.IsRoundRejected = false;
        relay.CurrentOwner = relay.Owners[relay.NextOwnerIndex++];
        relay.SentTicks = turn.Now.Ticks;
        turn.Send(relay.CurrentOwner.Value, new Forward(relay.Request, relay.Command), relay.MayServeInTurn);
    }

    // While this node's disk is full, other nodes stand in for it, so it is asked last.
    private NodeId[] OwnersOf(BucketCommand command)
    {
        var owners = turn.Placement.ActingOwners(command.Bucket);
        if (Array.IndexOf(owners, command.PreferredOwner) > 0) owners = [.. owners.OrderBy(owner => owner != command.PreferredOwner)];
        return turn.IsDiskFull && Array.IndexOf(owners, turn.Self) < 0 ? [.. owners, turn.Self] : owners;
    }

    private bool IsLastResort(RelayedCommand relay, NodeId from) => turn.IsDiskFull && from == turn.Self && !relay.HasNext;

    // The owners that haven't replied may have what this node is missing.
    private static Reply AsLastResort(Reply rejection) =>
        rejection is Refused { Reason: RefusalReason.NotFound } ? DiskFullRejections.StateUnknown : rejection;

    private bool AwaitsDownOwner(RelayedCommand relay) => relay.CurrentOwner is { } owner && turn.Placement.IsDown(owner);

    private bool HaveAllAnswered(RelayedCommand relay) =>
        (relay.HasCurrentReplied || AwaitsDownOwner(relay)) && relay.Overdue.All(turn.Placement.IsDown);

    /// <summary>
    /// Records a "not found" reply. Returns the final reply, or null if the command must continue. A provisional reply is stored in
    /// <c>PendingNotFound</c>.
    /// </summary>
    private Refused? CountNotFound(RelayedCommand relay, NodeId from, Reply reply)
    {
        if (reply is not Refused { Reason: RefusalReason.NotFound } notFound || relay.PendingNotFound?.Code == WorkflowFinder.Collected)
            return null;
        relay.NotFoundBy.Add(from);
        var finalReply = notFoundPolicy.Evaluate(relay, notFound);
        if (finalReply != notFound || !relay.IsFromClient) return finalReply;
        if (notFound.Code == "TASK_NOT_FOUND") return finalReply;

        // Just after a partition, only one owner or a former stand-in may have the workflow, so the remaining owners are asked too.
        if (!relay.IsKnownToExist && !IsHandingOver(relay.Command)) relay.PendingNotFound = finalReply;
        return null;
    }

    // An owner that is merely slow may still carry out a change. So only a read may be rejected before every owner has replied or is down.
    private void FinishNotFoundIfDue(RelayedCommand relay)
    {
        var isLate = relay.Command.IsRead && turn.Now.Since(relay.SentTicks) >= ReplyTimeout(relay);
        if (HaveAllAnswered(relay) || isLate) Finish(relay, notFoundPolicy.Conclude(relay));
    }

    // Returns true if this node still stores the workflow although it is no longer an owner. The workflow then certainly exists.
    private bool IsHandingOver(BucketCommand command) => command is WorkflowCommand workflowCommand && !turn.Placement.Acts(command.Bucket)
        && store.Find(workflowCommand.Id)?.Submission?.Namespace == workflowCommand.Namespace;
}
