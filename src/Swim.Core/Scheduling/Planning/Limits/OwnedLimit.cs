using System.Runtime.CompilerServices;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The in-memory state of one concurrency or rate limit on the node that owns it: the attempts that hold its permits, and those that wait.
/// <c>LimitOwner</c> makes the decisions.
/// </summary>
internal sealed class OwnedLimit(LimitKey key)
{
    public LimitKey Key => key;

    /// <summary>
    /// The time from which this node may grant permits, or null if another node owns the limit. See
    /// <see cref="LimitOwnerLease.GrantsFrom"/>.
    /// </summary>
    public long? GrantsFrom { get; set; }

    /// <summary>The leases of all attempts that hold a permit or wait for one.</summary>
    public Dictionary<AttemptId, PermitLease> Leases { get; } = [];

    public HashSet<PermitLease> Holders { get; } = [];

    /// <summary>The waiting requests that don't queue: they cancel either their own task or a running one if the limit is full.</summary>
    public HashSet<PermitLease> CancellingRequests { get; } = [];

    /// <summary>
    /// Returns the leases to cancel so that only the newest tasks remain within the limit. At least one request with
    /// <see cref="OnLimit.CancelRunning"/> must be waiting.
    /// </summary>
    public List<PermitLease> FindDisplaced(out PermitLease newest)
    {
        var contenders = Holders.Where(static lease => lease.RevokedFor is null).Concat(CancellingRequests)
            .OrderByDescending(static lease => (lease.Ask.Submitted, lease.Ask.Precedence.SinceMs, lease.Ask.Id.Attempt)).ToList();
        newest = contenders[0];
        return [.. contenders.Skip(contenders.Find(CancellingRequests.Contains)!.Ask.Max)];
    }

    public string DescribeHolders() => LimitText.HeldBy(Holders.Select(static lease => LimitText.NameOf(lease.Ask)), Holders.Count);
}

/// <summary>
/// The owner's record of a permit, or of a request that is waiting for one. It expires unless its planner repeats the request.
/// </summary>
internal sealed class PermitLease(OwnedLimit limit, NodeId planner, PermitAsk ask)
{
    public OwnedLimit Limit => limit;

    public NodeId Planner => planner;

    /// <summary>The planner's request that created this lease.</summary>
    public PermitAsk Ask => ask;

    public IssuedPermit Permit => new(ask.Id, planner);

    /// <summary>
    /// The reference to this lease in the expiry queue. It is cleared on release, so that the queue doesn't keep the lease and its key in
    /// memory.
    /// </summary>
    public StrongBox<PermitLease?> ExpiryHandle => field ??= new(this);

    /// <summary>When the latest request was sent, by the planner's monotonic clock.</summary>
    public long RequestSentTicks { get; set; } = long.MinValue;

    /// <summary>The time at which the lease expires unless it is renewed.</summary>
    public long UntilTicks { get; set; }

    /// <summary>True if the attempt has started, and counts against a rate limit until <c>UntilTicks</c>.</summary>
    public bool IsChargedToRate { get; set; }

    /// <summary>The <see cref="AdaptiveLimit.Era"/> in which the permit was granted, if the limit is adaptive.</summary>
    public int Era { get; set; }

    /// <summary>A sentence that names the newer task for which this permit was revoked, or null if it wasn't revoked.</summary>
    public string? RevokedFor { get; set; }

    public bool IsGranted => limit.Holders.Contains(this);

    /// <summary>False once the lease has been released, rejected, replaced or removed on expiry.</summary>
    public bool IsOpen => limit.Leases.GetValueOrDefault(ask.Id.Attempt) == this;
}
