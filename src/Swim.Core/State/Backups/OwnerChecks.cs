using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Backups;

/// <summary>
/// Verifies, before a bucket is backed up, that this node has every acknowledged write of that bucket. It asks all live members which
/// writes they have, and repairs until the local replica covers them. An acknowledged write is on two members, so one member can be
/// unavailable. See docs/internals/backups.md.
/// </summary>
internal sealed class OwnerChecks(ReplicaCall call, CellStore store, Replicator replicator)
{
    /// <summary>The error code of the rejection when too many owners are down or still copying.</summary>
    public const string OwnersMissing = "OWNERS_MISSING";

    /// <summary>How long a check waits for the other members.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(250);

    private readonly SortedDictionary<long, Check> _checks = [];
    private long _requests;

    public int Count => _checks.Count;

    /// <summary>
    /// Starts a check. It calls <paramref name="then"/> once: with null at a moment when this node has all writes, or with the reason for
    /// failure.
    /// </summary>
    public void Begin(int bucket, Action<Refused?> then)
    {
        var check = new Check(Forward.NumberOf(call.Placement.Epoch, ++_requests), bucket, call.Now.After(Patience), then);
        _checks[check.Request] = check;
        Review(check);
    }

    public void OnAsk(NodeId from, WritesAsk ask)
    {
        var isComplete = replicator.Readiness.HasState && !replicator.InitialSync.IsUnderWay(ask.Bucket);
        call.Send(from, new WritesTell(ask.Request, WritesOf(store.Find(ask.Bucket)), isComplete, HasCopiedFromAll(ask.Bucket)));
    }

    public void OnTell(NodeId from, WritesTell tell)
    {
        if (!_checks.TryGetValue(tell.Request, out var check)) return;
        check.Told[from] = tell;
        Review(check);
    }

    /// <summary>Reevaluates all checks, because time has passed or cells have arrived.</summary>
    public void Review()
    {
        if (_checks.Count == 0) return;
        foreach (var check in _checks.Values.ToList()) Review(check);
    }

    // Writers that no cell refers to are left out. The other node may have retired them, and repair would then never add them to its
    // context.
    private static DotContext WritesOf(Bucket? bucket) =>
        bucket is null ? new DotContext() : bucket.Context.Without(bucket.Context.Writers.Except(bucket.NamedWriters()));

    private void Review(Check check)
    {
        var homes = call.Placement.Map.HomeOwners(check.Bucket).ToArray();
        // Any member may have stood in for an owner, and may not have handed off the bucket yet.
        var others = call.Placement.LivePeers.ToArray();
        var isOver = call.Now.Ticks >= check.UntilTicks;
        var hasAll = others.All(owner => HasAllOf(check, owner));
        // This runs in every turn, and usually a response is still missing.
        if (!isOver && !hasAll && call.Now.Ticks < check.AskTicks) return;
        var missing = homes.Where(owner => !IsVouchedFor(check, owner))
            .Union(call.Placement.OtherHolders.Where(call.Placement.IsDown))
            .Union(others.Where(other => !HasAllOf(check, other)))
            .ToArray();

        // This node must be a home owner with a complete replica. At most one other member can be missing, and not one that may have the
        // only copy of a write.
        var isEnough = homes.Contains(call.Self) && missing.Length <= 1 && !missing.Contains(call.Self)
            && missing.Intersect(homes).All(owner => IsDispensable(check, owner));
        if (isOver || (isEnough && hasAll))
        {
            _checks.Remove(check.Request);
            check.Then(isEnough ? null : Refusal(missing));
        }
        else if (call.Now.Ticks >= check.AskTicks)
        {
            Ask(check, others);
        }
    }

    private void Ask(Check check, NodeId[] others)
    {
        check.AskTicks = call.Now.After(AskPeriod);
        foreach (var owner in others.Where(owner => !IsVouchedFor(check, owner)))
        {
            call.Send(owner, new WritesAsk(check.Request, check.Bucket));
            if (check.Told.ContainsKey(owner) && !HasAllOf(check, owner)) replicator.Repairer.Mend(owner, check.Bucket);
        }
    }

    private bool IsVouchedFor(Check check, NodeId owner) => owner == call.Self
        ? !replicator.InitialSync.IsUnderWay(check.Bucket)
        : HasAllOf(check, owner) && check.Told[owner].IsComplete;

    // A write that a member accepted while it was alone has no second copy until another node has copied from that member.
    private bool IsDispensable(Check check, NodeId owner) => HasAllOf(check, owner) || replicator.Copied.HasSinceRemoval(owner)
        || check.Told.Any(told => told.Value.HasCopiedFromAll && HasAllOf(check, told.Key));

    private bool HasCopiedFromAll(int bucket) => call.Placement.Map.HomeOwners(bucket).ToArray() is var homes
        && homes.Contains(call.Self) && homes.All(owner => owner == call.Self || replicator.Copied.HasSinceRemoval(owner));

    private bool HasAllOf(Check check, NodeId owner) => check.Told.TryGetValue(owner, out var told)
        && (told.Seen.IsEmpty || store.Find(check.Bucket)?.Context.Covers(told.Seen) == true);

    private Refused Refusal(NodeId[] missing) => new(RefusalReason.FailedPrecondition, OwnersMissing,
        $"Some data is stored on members that are down, silent or still copying: {string.Join(", ", missing.Take(5).Select(call.Placement.NameOf))}. "
        + "A backup could lack acknowledged work. Start them, or remove them with 'swim remove', and wait for the copies.");

    private sealed record Check(long Request, int Bucket, long UntilTicks, Action<Refused?> Then)
    {
        public long AskTicks { get; set; } = long.MinValue;

        public SortedDictionary<NodeId, WritesTell> Told { get; } = [];
    }
}
