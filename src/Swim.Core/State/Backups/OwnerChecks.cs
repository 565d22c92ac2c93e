using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Backups;

/// <summary>
/// Finds out whether this node has every acknowledged write of a bucket, and repairs until it has. Such a write is on two members, so one
/// member may be missing. Design: docs/internals/backups.md.
/// </summary>
internal sealed class OwnerChecks(ReplicaCall call, CellStore store, Replicator replicator)
{
    /// <summary>The code of the refusal where too many owners are down or copying.</summary>
    public const string OwnersMissing = "OWNERS_MISSING";

    /// <summary>How long a check waits for the other owners.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(250);

    private readonly SortedDictionary<long, Check> _checks = [];
    private long _requests;

    public int Count => _checks.Count;

    /// <summary>Calls <paramref name="then"/> once: with null at a moment when this node has all, or with the reason why it has not.</summary>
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

    /// <summary>Time has passed, or cells have come.</summary>
    public void Review()
    {
        if (_checks.Count == 0) return;
        foreach (var check in _checks.Values.ToList()) Review(check);
    }

    // Repair does not teach a node the writers that it has retired, and no cell names those.
    private static DotContext WritesOf(Bucket? bucket) =>
        bucket is null ? new DotContext() : bucket.Context.Without(bucket.Context.Writers.Except(bucket.NamedWriters()));

    private void Review(Check check)
    {
        var homes = call.Placement.Map.HomeOwners(check.Bucket).ToArray();
        // Any member may have stood in for an owner, and may not have handed the bucket over yet.
        var others = call.Placement.LivePeers.ToArray();
        var isOver = call.Now.Ticks >= check.UntilTicks;
        var hasAll = others.All(owner => HasAllOf(check, owner));
        // Every turn comes here, and mostly finds an answer still missing.
        if (!isOver && !hasAll && call.Now.Ticks < check.AskTicks) return;
        var missing = homes.Where(owner => !IsVouchedFor(check, owner))
            .Union(call.Placement.OtherHolders.Where(call.Placement.IsDown))
            .Union(others.Where(other => !HasAllOf(check, other)))
            .ToArray();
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

    // What a member took while it was the only one is on no second disk until another has copied from it.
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
