using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Extends a cancellation by key to the continuations with that key. They are stored with their parents, in any bucket, so the key's
/// planner asks every member for them, and then cancels each by its ID. See docs/internals/jobs.md.
/// </summary>
internal sealed class ContinuationCanceller(
    TurnContext turn, CellStore store, Readiness readiness, RepairedPeerTracker repairedPeers, CommandRelay relay)
{
    private const int SearchesMax = 10_000;

    private static readonly Refused Unfinished = new(
        RefusalReason.Unavailable, "NO_REPLICA_REACHABLE",
        "The jobs with this key are cancelled, but not every node that may store a continuation with it has answered. Try again.");

    private readonly SortedDictionary<long, Search> _searchByRequest = [];
    private long _requestCount;

    // The same members are usually silent in many searches, and a verdict examines every bucket.
    private (BucketMap Map, List<NodeId> Silent, List<NodeId> Lost, bool IsHidden)? _lastVerdict;

    /// <summary>
    /// Cancels the continuations that were requested before <paramref name="before"/>. <paramref name="onDone"/> gets their IDs, and a
    /// rejection if any may remain.
    /// </summary>
    public void Cancel(CancelKeyCommand cancel, CallId before, Action<List<WorkflowId>, Refused?> onDone)
    {
        if (_searchByRequest.Count >= SearchesMax)
        {
            onDone([], Unfinished);
            return;
        }

        var number = Forward.NumberOf(turn.Placement.Epoch, ++_requestCount);
        var request = new ContinuationsRequest(number, cancel.Namespace, cancel.Key, before);
        _searchByRequest[number] = new Search(cancel, turn.Now.Ticks, onDone);
        foreach (var member in turn.Placement.OtherHolders.Where(member => !turn.Placement.IsDown(member))) turn.Send(member, request);
        OnResponse(turn.Self, Find(request));
    }

    public void OnRequest(NodeId from, ContinuationsRequest request)
    {
        if (readiness.HasState && !readiness.IsUnknownCaller(from)) turn.Send(from, Find(request));
    }

    public void OnResponse(NodeId from, ContinuationsResponse response)
    {
        if (!_searchByRequest.TryGetValue(response.Request, out var search)) return;
        search.Answered.Add(from);
        search.Found.UnionWith(response.Ids);
        if (response.Ids.Count == ContinuationsResponse.IdsMax) search.Rejection = Unfinished;
        if (HaveAllAnswered(search)) CancelFound(response.Request, search);
    }

    public void OnTick()
    {
        if (_searchByRequest.Count == 0) return;
        foreach (var (request, search) in _searchByRequest.ToList())
        {
            // A slow member is waited for only briefly, unless its answer is needed.
            var waited = turn.Now.Since(search.StartTicks);
            if (HaveAllAnswered(search) || waited >= turn.Settings.ListTimeout
                || (waited >= turn.Settings.ForwardTimeout && !MayHaveMissedAny(search)))
                CancelFound(request, search);
        }
    }

    private static bool IsRequestedBefore(WorkflowCells cells, CallId call) =>
        cells.LatestRequest < call && KeyedJobs.UnixUsOf(cells.RequestedWithoutCallAt) <= call.UnixUs;

    private ContinuationsResponse Find(ContinuationsRequest request)
    {
        var keyPlace = WorkflowId.PlaceOf(request.Namespace, request.Key);
        var ids =
            from bucket in store.Buckets
            where bucket.ContinuationKeys?.Contains(keyPlace) == true
            from id in bucket.ContinuationKeys!.Of(keyPlace)
            where bucket.Find(id) is { Phase: WorkflowPhase.Active, IsOpen: true, Submission: { } submission } cells
                && (submission.Namespace, submission.Key) == (request.Namespace, request.Key) && IsRequestedBefore(cells, request.Before)
            select id;
        return new ContinuationsResponse(request.Request, [.. ids.Take(ContinuationsResponse.IdsMax)]);
    }

    private bool HaveAllAnswered(Search search) =>
        turn.Placement.OtherHolders.All(member => search.Answered.Contains(member) || turn.Placement.IsDown(member));

    // An acknowledged continuation is on two owners, or on the only one. A member that has shut down gracefully has passed on what it
    // stored, so it can hide a continuation only if no owner has answered.
    private bool MayHaveMissedAny(Search search)
    {
        var map = turn.Placement.Map;
        var copies = Math.Min(2, map.HomeOwners(0).Length);
        var silent = turn.Placement.OtherHolders.Where(member => !search.Answered.Contains(member)).ToList();
        if (silent.Count < copies) return false;
        var lost = silent.FindAll(member => !repairedPeers.HasStoppedInStep(member));
        if (_lastVerdict is { } last && last.Map == map && last.Silent.SequenceEqual(silent) && last.Lost.SequenceEqual(lost))
            return last.IsHidden;
        var isHidden = Enumerable.Range(0, Buckets.Count).Select(bucket => map.HomeOwners(bucket).ToArray())
            .Any(owners => owners.Count(lost.Contains) >= copies || owners.All(silent.Contains));
        _lastVerdict = (map, silent, lost, isHidden);
        return isHidden;
    }

    private void CancelFound(long request, Search search)
    {
        _searchByRequest.Remove(request);
        if (MayHaveMissedAny(search)) search.Rejection = Unfinished;
        search.Pending = search.Found.Count;
        if (search.Pending == 0) search.OnDone([], search.Rejection);
        foreach (var id in search.Found) Send(search, id);
    }

    private void Send(Search search, WorkflowId id) =>
        relay.SendInternal(new CancelCommand(search.Command.Namespace, id) { By = search.Command.By }, reply =>
        {
            // A workflow method has continued as a new run in the meantime.
            if (reply is Refused { Successor: { } next })
            {
                Send(search, next);
                return;
            }

            if (reply is CancelAccepted { State: not (WorkflowState.Succeeded or WorkflowState.Failed) }) search.Cancelled.Add(id);
            else if (reply is Refused { Reason: not RefusalReason.NotFound } rejection) search.Rejection = rejection;
            if (--search.Pending == 0) search.OnDone(search.Cancelled, search.Rejection);
        });

    private sealed class Search(CancelKeyCommand command, long startTicks, Action<List<WorkflowId>, Refused?> onDone)
    {
        public CancelKeyCommand Command => command;

        public long StartTicks => startTicks;

        public Action<List<WorkflowId>, Refused?> OnDone => onDone;

        public HashSet<NodeId> Answered { get; } = [];

        public SortedSet<WorkflowId> Found { get; } = [];

        public List<WorkflowId> Cancelled { get; } = [];

        /// <summary>The number of cancellations that have no reply yet.</summary>
        public int Pending { get; set; }

        public Refused? Rejection { get; set; }
    }
}
