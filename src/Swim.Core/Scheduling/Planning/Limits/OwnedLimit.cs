using System.Runtime.CompilerServices;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>What the owner of a limit knows of it; in memory only.</summary>
internal sealed class OwnedLimit(LimitKey key)
{
    public LimitKey Key => key;

    /// <summary>As <see cref="Tenure.GrantsFrom"/>.</summary>
    public long? GrantsFrom { get; set; }

    /// <summary>All that hold a permit or wait for one.</summary>
    public Dictionary<AttemptId, PermitLease> Leases { get; } = [];

    public HashSet<PermitLease> Holders { get; } = [];

    /// <summary>Those that wait, and would rather cancel a task than go on waiting.</summary>
    public HashSet<PermitLease> Impatient { get; } = [];

    /// <summary>Who must go so that the newest have room, a waiting one with <see cref="OnLimit.CancelRunning"/> among them.</summary>
    public List<PermitLease> Displaced(out PermitLease newest)
    {
        var contenders = Holders.Where(static lease => lease.RevokedFor is null).Concat(Impatient)
            .OrderByDescending(static lease => (lease.Ask.Submitted, lease.Ask.Precedence.SinceMs, lease.Ask.Id.Attempt)).ToList();
        newest = contenders[0];
        return [.. contenders.Skip(contenders.Find(Impatient.Contains)!.Ask.Max)];
    }

    public string HeldBy() => LimitWords.HeldBy(Holders.Select(static lease => LimitWords.NameOf(lease.Ask)), Holders.Count);
}

/// <summary>A permit, or the wish for one. It ends unless its planner repeats it.</summary>
internal sealed class PermitLease(OwnedLimit limit, NodeId planner, PermitAsk ask)
{
    public OwnedLimit Limit => limit;

    public NodeId Planner => planner;

    public PermitAsk Ask => ask;

    /// <summary>Stands for it in the queue of expiries. The release empties it, which frees the memory of its key.</summary>
    public StrongBox<PermitLease?> Handle => field ??= new(this);

    /// <summary>When it was last asked for, by its planner's clock.</summary>
    public long AskedTicks { get; set; } = long.MinValue;

    public long UntilTicks { get; set; }

    /// <summary>True for a start that counts against a rate until its time is over.</summary>
    public bool IsSpent { get; set; }

    /// <summary>Of an adaptive permit: the <see cref="LearnedLimit.Era"/> in which it was granted.</summary>
    public int Era { get; set; }

    /// <summary>Who takes its place, in words.</summary>
    public string? RevokedFor { get; set; }

    public bool IsGranted => limit.Holders.Contains(this);

    public bool IsOpen => limit.Leases.GetValueOrDefault(ask.Id.Attempt) == this;
}
