using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Verifies, before a bucket (a partition of the stored state) is backed up, that this node has every acknowledged write of that bucket. It
/// asks all live members which writes they have, and copies from them (repair) until the local replica covers those writes. An acknowledged
/// write is on two members, so one member can be unavailable. Home owners are the members that the hash ring assigns to the bucket. See
/// docs/internals/backups.md.
/// </summary>
internal sealed class BackupCompletenessChecker(TurnContext turn, CellStore store, Replicator replicator)
{
    // Error: OWNERS_MISSING (cluster state)
    // Remedy: Start the members in the message, and let them catch up.
    /// <summary>Too many members are down or still replicating to take a backup.</summary>
    public const string OwnersMissingCode = "OWNERS_MISSING";

    /// <summary>How long a check waits for the other members.</summary>
    public static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RequestPeriod = TimeSpan.FromMilliseconds(250);

    private readonly SortedDictionary<long, Check> _checkByRequest = [];
    private long _requestCount;

    public int Count => _checkByRequest.Count;

    /// <summary>
    /// Starts a check. It calls <paramref name="onCompleted"/> once: with null at a moment when this node has all writes, or with the
    /// reason for failure.
    /// </summary>
    public void Begin(int bucket, Action<Refused?> onCompleted)
    {
        var check = new Check(Forward.NumberOf(turn.Placement.Epoch, ++_requestCount), bucket, turn.Now.After(CheckTimeout), onCompleted);
        _checkByRequest[check.Request] = check;
        Reevaluate(check);
    }

    public void OnWritesRequest(NodeId from, WritesAsk request)
    {
        var isComplete = replicator.Readiness.HasState && !replicator.InitialSync.IsInProgress(request.Bucket);
        turn.Send(from,
            new WritesTell(request.Request, WritesOf(store.Find(request.Bucket)), isComplete, HasCopiedFromAll(request.Bucket)));
    }

    public void OnWritesResponse(NodeId from, WritesTell response)
    {
        if (!_checkByRequest.TryGetValue(response.Request, out var check)) return;
        check.Responses[from] = response;
        Reevaluate(check);
    }

    /// <summary>Reevaluates all checks, because time has passed or cells have arrived.</summary>
    public void Reevaluate()
    {
        if (_checkByRequest.Count == 0) return;
        foreach (var check in _checkByRequest.Values.ToList()) Reevaluate(check);
    }

    // Returns the set of writes (the causal context) that this node has seen. It leaves out writer IDs that no stored cell refers to. The
    // other node may have retired those IDs, so repair would never add them to its context, and its check could never pass.
    private static DotContext WritesOf(Bucket? bucket) =>
        bucket is null ? new DotContext() : bucket.Context.Without(bucket.Context.Writers.Except(bucket.ReferencedWriters()));

    private void Reevaluate(Check check)
    {
        var homeOwners = turn.Placement.Map.HomeOwners(check.Bucket).ToArray();
        // All live members are asked, because any of them may have accepted writes in place of an absent owner, and not passed them on yet.
        var peers = turn.Placement.LivePeers.ToArray();
        var hasTimedOut = turn.Now.Ticks >= check.DeadlineTicks;
        var coversAllPeers = peers.All(owner => HasAllWritesOf(check, owner));
        // This method runs for every batch of inputs, and usually a response is still missing, so it returns early.
        if (!hasTimedOut && !coversAllPeers && turn.Now.Ticks < check.NextRequestTicks) return;
        var missing = homeOwners.Where(owner => !IsVerified(check, owner))
            .Union(turn.Placement.OtherHolders.Where(turn.Placement.IsDown))
            .Union(peers.Where(other => !HasAllWritesOf(check, other)))
            .ToArray();

        // This node must be a home owner with a complete replica. At most one other member can be missing, and not one that may have the
        // only copy of a write. A member that is leaving owns no bucket, but may not have handed its writes over yet.
        var missingMax = turn.Settings.Replicas > 1 ? 1 : 0;
        var isSufficient = homeOwners.Contains(turn.Self) && missing.Length <= missingMax && !missing.Contains(turn.Self)
            && missing.Where(member => homeOwners.Contains(member) || turn.Placement.Find(member)?.Meta.IsLeaving == true)
                .All(member => CanDoWithout(check, member));
        if (hasTimedOut || (isSufficient && coversAllPeers))
        {
            _checkByRequest.Remove(check.Request);
            check.OnCompleted(isSufficient ? null : CreateRejection(missing));
        }
        else if (turn.Now.Ticks >= check.NextRequestTicks)
        {
            SendRequests(check, peers);
        }
    }

    private void SendRequests(Check check, NodeId[] peers)
    {
        check.NextRequestTicks = turn.Now.After(RequestPeriod);
        foreach (var owner in peers.Where(owner => !IsVerified(check, owner)))
        {
            turn.Send(owner, new WritesAsk(check.Request, check.Bucket));
            if (check.Responses.ContainsKey(owner) && !HasAllWritesOf(check, owner)) replicator.Repairer.RepairBucket(owner, check.Bucket);
        }
    }

    private bool IsVerified(Check check, NodeId owner) => owner == turn.Self
        ? !replicator.InitialSync.IsInProgress(check.Bucket)
        : HasAllWritesOf(check, owner) && check.Responses[owner].IsComplete;

    // A write that a member accepted while it was alone has no second copy until another node has copied from that member.
    private bool CanDoWithout(Check check, NodeId owner) =>
        HasAllWritesOf(check, owner) || replicator.RepairedPeers.HasRepairedSinceRemoval(owner)
        || check.Responses.Any(response => response.Value.HasCopiedFromAll && HasAllWritesOf(check, response.Key));

    private bool HasCopiedFromAll(int bucket) => turn.Placement.Map.HomeOwners(bucket).ToArray() is var homeOwners
        && homeOwners.Contains(turn.Self)
        && homeOwners.All(owner => owner == turn.Self || replicator.RepairedPeers.HasRepairedSinceRemoval(owner));

    private bool HasAllWritesOf(Check check, NodeId owner) => check.Responses.TryGetValue(owner, out var response)
        && (response.Seen.IsEmpty || store.Find(check.Bucket)?.Context.Covers(response.Seen) == true);

    private Refused CreateRejection(NodeId[] missing) => new(RefusalReason.FailedPrecondition, OwnersMissingCode,
        $"Some data is stored on members that are down, silent or still copying: {string.Join(", ", missing.Take(5).Select(turn.Placement.NameOf))}. "
        + "A backup could lack acknowledged work. Start them, or remove them with 'swim remove', and wait for the copies.");

    private sealed record Check(long Request, int Bucket, long DeadlineTicks, Action<Refused?> OnCompleted)
    {
        public long NextRequestTicks { get; set; } = long.MinValue;

        public SortedDictionary<NodeId, WritesTell> Responses { get; } = [];
    }
}
