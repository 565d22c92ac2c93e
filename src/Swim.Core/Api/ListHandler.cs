using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Api;

/// <summary>
/// Serves lists across the cluster by scatter-gather. Each bucket is requested from one acting owner, and from the next owner if that one
/// doesn't reply. After <see cref="ReplicaSettings.ListTimeout"/>, the reply is sent with the buckets that are still missing. This class
/// also receives such requests from other nodes.
/// </summary>
internal sealed class ListHandler(ReplicaCall call, CellStore store, Readiness readiness, InitialSync initialSync, ListHandler.Listing list)
{
    /// <summary>The maximum number of lists in progress. Further ones are rejected.</summary>
    public const int GatheringsMax = 64;

    private static readonly Refused Busy = new(
        RefusalReason.ResourceExhausted, "BUSY", "This node is gathering too many lists at once. Try again later, or use another node.");

    private readonly SortedDictionary<long, Gathering> _gatherings = [];
    private readonly SortedDictionary<long, Gathering> _byRequest = [];
    private long _requests;

    /// <summary>Builds this node's part of a list, from the buckets that it can serve.</summary>
    /// <remarks>
    /// If that takes longer, it returns null and calls <paramref name="later"/> with the part, or with null after a failure.
    /// </remarks>
    public delegate PageReply? Listing(PageCommand command, BucketSet served, BucketSet missing, Action<PageReply?> later);

    /// <summary>Starts gathering a list that this node's API has requested.</summary>
    public void OnCommand(long commandId, PageCommand command)
    {
        var refusal = _gatherings.Count >= GatheringsMax ? Busy : NeededLevel.WhyNot(call, command.OwnerLevel);
        if (refusal is not null) call.Outbox.Add(new Answer(commandId, refusal));
        else Ask(_gatherings[commandId] = new Gathering(commandId, command, call.Now.Ticks));
    }

    /// <summary>
    /// Serves a request for this node's part of a list. A bucket in which this node may still be missing writes is reported as missing.
    /// </summary>
    public void OnForward(Origin asker, PageCommand command)
    {
        var (served, missing) = (new BucketSet(), new BucketSet());
        var hasState = readiness.HasState && !readiness.IsStrangerTo(asker.Node);
        foreach (var bucket in command.Buckets.Members) (hasState && Serves(bucket) ? served : missing).Add(bucket);
        var wasDiskFull = call.IsDiskFull;
        var part = served.IsEmpty ? command.PageOf([], false, missing) : list(command, served, missing, AnswerLater);
        if (part is not null) asker.Answer(call, part);
        else if (call.Placement.LevelOf(asker.Node) >= ListUnderWay.Level) call.Send(asker.Node, new ListUnderWay(asker.Request));

        // If the disk has become full in the meantime, the part may reveal changes that aren't in the log.
        void AnswerLater(PageReply? found) =>
            asker.Answer(call, found is null || (call.IsDiskFull && !wasDiskFull) ? command.PageOf([], false, command.Buckets) : found);
    }

    /// <summary>Handles an owner's report that its part will take longer.</summary>
    public void OnUnderWay(NodeId from, long request) => _byRequest.GetValueOrDefault(request)?.Await(request, from);

    /// <summary>Handles an owner's part of a list.</summary>
    public void OnAnswer(NodeId from, long request, PageReply answer)
    {
        if (!_byRequest.TryGetValue(request, out var gathering) || !gathering.Take(request, from, answer)) return;
        _byRequest.Remove(request);
        if (gathering.IsDone) Finish(gathering);
    }

    /// <summary>Finishes the lists that have timed out, and retries overdue parts at other owners.</summary>
    public void Tend()
    {
        foreach (var gathering in _gatherings.Values.ToList())
        {
            if (call.Now.Since(gathering.BegunTicks) >= call.Settings.ListTimeout)
            {
                Finish(gathering);
                continue;
            }

            foreach (var request in gathering.Expire(call.Now.Ticks - call.Settings.ForwardTimeout.Ticks, call.Placement))
                _byRequest.Remove(request);
            Ask(gathering);
        }
    }

    // A bucket with workflows that this node's version can't read is left to an owner that can read them.
    private bool Serves(int bucket) => call.Placement.Acts(bucket) && !initialSync.IsUnderWay(bucket) && call.MayTell(bucket)
        && (store.System.Level.Value <= call.Settings.Level
            || store.Find(bucket)?.Workflows.Any(static workflow => workflow.IsAboveThisNode) != true);

    private void Ask(Gathering gathering)
    {
        foreach (var (owner, share) in gathering.Share(call.Placement))
        {
            var request = Forward.NumberOf(call.Placement.Epoch, ++_requests);
            gathering.Asked(request, owner, share, call.Now.Ticks);
            _byRequest[request] = gathering;
            call.Send(owner, new Forward(request, gathering.List with { Buckets = share }));
        }
    }

    private void Finish(Gathering gathering)
    {
        if (Assertions.Enabled) Assertions.Check(_gatherings.ContainsKey(gathering.CommandId), "a list gets only one reply");
        foreach (var request in gathering.Requests) _byRequest.Remove(request);
        _gatherings.Remove(gathering.CommandId);
        call.Outbox.Add(new Answer(gathering.CommandId, gathering.Result(call.Placement)));
    }
}
