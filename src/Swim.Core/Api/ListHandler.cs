using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Serves lists across the cluster by scatter-gather. Each bucket is requested from one acting owner, and from the next owner if that one
/// doesn't reply. After <see cref="ReplicaSettings.ListTimeout"/>, the reply is sent with the buckets that are still missing. This class
/// also receives such requests from other nodes.
/// </summary>
internal sealed class ListHandler(
    TurnContext turn, CellStore store, Readiness readiness, InitialSync initialSync, ListHandler.PartBuilder buildPart)
{
    /// <summary>The maximum number of lists in progress. Further ones are rejected.</summary>
    public const int PendingListsMax = 64;

    private static readonly Refused Busy = new(
        RefusalReason.ResourceExhausted, "BUSY", "This node is gathering too many lists at once. Try again later, or use another node.");

    private readonly SortedDictionary<long, PendingList> _listByCommand = [];
    private readonly SortedDictionary<long, PendingList> _listByRequest = [];
    private long _requestCount;

    /// <summary>Builds this node's part of a list, from the buckets that it can serve.</summary>
    /// <remarks>
    /// If that takes longer, it returns null and calls <paramref name="onCompleted"/> with the part, or with null after a failure.
    /// </remarks>
    public delegate PageReply? PartBuilder(PageCommand command, BucketSet served, BucketSet missing, Action<PageReply?> onCompleted);

    /// <summary>Starts gathering a list that this node's API has requested.</summary>
    public void OnCommand(long commandId, PageCommand command)
    {
        if (_listByCommand.Count >= PendingListsMax) turn.Outbox.Add(new Answer(commandId, Busy));
        else SendRequests(_listByCommand[commandId] = new PendingList(commandId, command, turn.Now.Ticks));
    }

    /// <summary>
    /// Serves a request for this node's part of a list. A bucket in which this node may still be missing writes is reported as missing.
    /// </summary>
    public void OnForward(CommandOrigin caller, PageCommand command)
    {
        var (served, missing) = (new BucketSet(), new BucketSet());
        var hasState = readiness.HasState && !readiness.IsUnknownCaller(caller.Node);
        foreach (var bucket in command.Buckets.Members) (hasState && CanServe(bucket) ? served : missing).Add(bucket);
        var wasDiskFull = turn.IsDiskFull;
        var part = served.IsEmpty ? command.PageOf([], false, missing) : buildPart(command, served, missing, ReplyLater);
        if (part is not null) caller.SendReply(turn, part);
        else turn.Send(caller.Node, new ListUnderWay(caller.Request));

        // If the disk has become full in the meantime, the part may reveal changes that aren't in the log.
        void ReplyLater(PageReply? result) =>
            caller.SendReply(turn, result is null || (turn.IsDiskFull && !wasDiskFull)
                ? command.PageOf([], false, command.Buckets)
                : result);
    }

    /// <summary>Handles an owner's report that its part will take longer.</summary>
    public void OnInProgress(NodeId from, long request) => _listByRequest.GetValueOrDefault(request)?.OnInProgress(request, from);

    /// <summary>Handles an owner's part of a list.</summary>
    public void OnAnswer(NodeId from, long request, PageReply reply)
    {
        if (!_listByRequest.TryGetValue(request, out var pending) || !pending.TryMerge(request, from, reply)) return;
        _listByRequest.Remove(request);
        if (pending.IsDone) Finish(pending);
    }

    /// <summary>Finishes the lists that have timed out, and retries overdue parts at other owners.</summary>
    public void OnTick()
    {
        foreach (var pending in _listByCommand.Values.ToList())
        {
            if (turn.Now.Since(pending.StartTicks) >= turn.Settings.ListTimeout)
            {
                Finish(pending);
                continue;
            }

            foreach (var request in pending.Expire(turn.Now.Ticks - turn.Settings.ForwardTimeout.Ticks, turn.Placement))
                _listByRequest.Remove(request);
            SendRequests(pending);
        }
    }

    // A bucket with workflows that this node's version can't read is left to an owner that can read them.
    private bool CanServe(int bucket) => turn.Placement.Acts(bucket) && turn.MayServeReads(bucket)
        && !initialSync.IsInProgress(bucket) && !initialSync.SilentMembers.Awaits(bucket)
        && (store.System.Level.Value <= turn.Settings.Level
            || store.Find(bucket)?.Workflows.Any(static workflow => workflow.IsAboveThisNode) != true);

    private void SendRequests(PendingList pending)
    {
        foreach (var (owner, buckets) in pending.AssignToOwners(turn.Placement))
        {
            var request = Forward.NumberOf(turn.Placement.Epoch, ++_requestCount);
            pending.OnSent(request, owner, buckets, turn.Now.Ticks);
            _listByRequest[request] = pending;
            turn.Send(owner, new Forward(request, pending.List with { Buckets = buckets }));
        }
    }

    private void Finish(PendingList pending)
    {
        if (Assertions.Enabled) Assertions.Check(_listByCommand.ContainsKey(pending.CommandId), "a list gets only one reply");
        foreach (var request in pending.Requests) _listByRequest.Remove(request);
        _listByCommand.Remove(pending.CommandId);
        turn.Outbox.Add(new Answer(pending.CommandId, pending.BuildReply(turn.Placement)));
    }
}
