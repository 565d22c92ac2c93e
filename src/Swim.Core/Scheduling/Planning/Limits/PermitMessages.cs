using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>Names a limit in the whole cluster. The period is zero for a concurrency key.</summary>
public sealed record LimitKey(string Namespace, string Name, TimeSpan Period)
{
    /// <summary>The node that grants its permits: the planner of the bucket that its name falls into.</summary>
    public NodeId OwnerIn(Placement placement) =>
        placement.PlannerOf(Buckets.BucketOf(StableHash.Of(Name, StableHash.Of(Namespace))), Scheduling.Level);
}

/// <summary>Names a request for a permit.</summary>
/// <param name="Key">Of which limit.</param>
/// <param name="Attempt">For whom. It has no token yet.</param>
/// <param name="Ticket">Grows from one request of a planner to the next, also over its restarts.</param>
public readonly record struct PermitId(LimitKey Key, AttemptId Attempt, ulong Ticket);

/// <summary>What a planner says of a permit.</summary>
public enum PermitStep : byte
{
    /// <summary>The attempt has not started. Renews a permit that was granted.</summary>
    Want = 0,

    /// <summary>The attempt has started, so it counts, whoever granted it.</summary>
    Hold = 1,

    /// <summary>It is not needed any more.</summary>
    Release = 2,
}

/// <summary>What the owner of a limit says of a permit.</summary>
public enum PermitVerdict : byte
{
    /// <summary>It waits.</summary>
    Waiting = 0,

    /// <summary>It is granted.</summary>
    Granted = 1,

    /// <summary>Cancel the task: the limit is reached.</summary>
    Refused = 2,

    /// <summary>Cancel the task: a newer one takes its place.</summary>
    Revoked = 3,
}

/// <summary>All that the owner of a limit needs to know of a permit. Repeated every second, so a new owner learns it too.</summary>
/// <param name="Id">Which.</param>
/// <param name="Step">Where it stands.</param>
/// <param name="Max">As <see cref="Limit.Max"/>.</param>
/// <param name="OnLimit">As <see cref="Limit.OnLimit"/>.</param>
/// <param name="Precedence">Its place among those that wait.</param>
/// <param name="Submitted">The timestamp of its workflow.</param>
/// <param name="Task">The name of its task.</param>
/// <param name="Left">How long a start still counts against a rate.</param>
public sealed record PermitAsk(
    PermitId Id, PermitStep Step, int Max = 1, OnLimit OnLimit = default, Precedence Precedence = default, ulong Submitted = 0,
    string Task = "", TimeSpan Left = default)
{
    /// <summary>As <see cref="Limit.IsAdaptive"/>. An owner before level 3 is not told, and uses <see cref="Max"/>.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>With the release of an adaptive permit: how its attempt has ended.</summary>
    public AttemptHealth End { get; init; }
}

/// <summary>The owner's word on a permit.</summary>
/// <param name="Id">Which.</param>
/// <param name="Verdict">Where it stands.</param>
/// <param name="AskedTicks">Of the latest ask that the owner has: the lease counts from there.</param>
/// <param name="Why">A sentence on who stands in its way.</param>
public sealed record PermitAnswer(PermitId Id, PermitVerdict Verdict, long AskedTicks, string Why);

/// <summary>From a planner to the owner of limits, at that time of the planner's monotonic clock.</summary>
public sealed record PermitAsks(long SentTicks, IReadOnlyList<PermitAsk> Asks) : PeerMessage
{
    /// <summary>Most asks, or answers, in one message.</summary>
    public const int CountMax = 512;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>From the owner of limits to a planner.</summary>
public sealed record PermitAnswers(IReadOnlyList<PermitAnswer> Answers) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}
