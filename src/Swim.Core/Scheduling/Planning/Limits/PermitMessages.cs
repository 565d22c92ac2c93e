using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>Identifies a concurrency or rate limit in the whole cluster. The period is zero for a concurrency key.</summary>
internal sealed record LimitKey(string Namespace, string Name, TimeSpan Period)
{
    /// <summary>The bucket that the limit's name hashes to.</summary>
    public int Bucket => Buckets.BucketOf(StableHash.Of(Name, StableHash.Of(Namespace)));

    /// <summary>Returns the node that grants the limit's permits.</summary>
    public NodeId OwnerIn(PlacementView placement) => placement.LimitOwnerOf(Bucket);
}

/// <summary>Identifies a request for a permit.</summary>
/// <param name="Key">The limit.</param>
/// <param name="Attempt">The attempt that needs the permit. Its token is 0, because it may not have been claimed yet.</param>
/// <param name="Ticket">A number that increases with each request of a planner, also across its restarts.</param>
internal readonly record struct PermitId(LimitKey Key, AttemptId Attempt, ulong Ticket);

/// <summary>The state of a permit, as its planner reports it to the limit's owner.</summary>
internal enum PermitStep : byte
{
    /// <summary>The attempt hasn't started. This requests a permit, or renews one that was granted.</summary>
    Want = 0,

    /// <summary>The attempt has started, so it counts against the limit, whichever owner granted the permit.</summary>
    Hold = 1,

    /// <summary>The permit is no longer needed.</summary>
    Release = 2,
}

/// <summary>The decision of a limit's owner on a request for a permit.</summary>
internal enum PermitVerdict : byte
{
    /// <summary>The request is queued.</summary>
    Waiting = 0,

    /// <summary>The permit is granted.</summary>
    Granted = 1,

    /// <summary>The limit is reached, and the planner must cancel the task.</summary>
    Refused = 2,

    /// <summary>A newer task replaces this one, and the planner must cancel the task.</summary>
    Revoked = 3,
}

/// <summary>
/// A planner's request for a permit, with everything that the limit's owner needs to know. It is repeated every second, so a new owner
/// learns it too.
/// </summary>
/// <param name="Id">Identifies the request.</param>
/// <param name="Step">Whether the permit is wanted, held or released.</param>
/// <param name="Max">The number of permits that the limit allows, as in <see cref="Limit.Max"/>.</param>
/// <param name="OnLimit">What happens when the limit is reached, as in <see cref="Limit.OnLimit"/>.</param>
/// <param name="Precedence">The request's position in the owner's queue.</param>
/// <param name="Submitted">The timestamp at which the workflow was submitted.</param>
/// <param name="Task">The task's name, for messages.</param>
/// <param name="Left">How much longer a started attempt counts against a rate limit.</param>
internal sealed record PermitAsk(
    PermitId Id, PermitStep Step, int Max = 1, OnLimit OnLimit = default, Precedence Precedence = default, ulong Submitted = 0,
    string Task = "", TimeSpan Left = default)
{
    /// <summary>True for an adaptive limit, as in <see cref="Limit.IsAdaptive"/>.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>The attempt's outcome. It is set only in the release of an adaptive permit.</summary>
    public AttemptHealth End { get; init; }

    /// <inheritdoc cref="Limit.MaskedKey"/>
    public string MaskedKey { get; init; } = "";
}

/// <summary>The reply of a limit's owner to a request for a permit.</summary>
/// <param name="Id">Identifies the request.</param>
/// <param name="Verdict">The owner's decision.</param>
/// <param name="AskedTicks">
/// The send time of the latest request that the owner has received. The planner counts the lease from this time.
/// </param>
/// <param name="Why">A sentence for users that says which tasks are blocking the request.</param>
internal sealed record PermitAnswer(PermitId Id, PermitVerdict Verdict, long AskedTicks, string Why);

/// <summary>
/// A batch of permit requests from a planner to the owner of their limits. <c>SentTicks</c> is the time on the planner's monotonic clock.
/// </summary>
internal sealed record PermitAsks(long SentTicks, IReadOnlyList<PermitAsk> Asks) : PeerMessage
{
    /// <summary>The maximum number of requests or replies in one message.</summary>
    public const int CountMax = 512;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>A batch of replies from the owner of limits to a planner.</summary>
internal sealed record PermitAnswers(IReadOnlyList<PermitAnswer> Answers) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}
