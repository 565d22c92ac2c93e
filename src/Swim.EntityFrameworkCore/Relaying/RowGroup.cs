using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// A summary of the outbox rows that have the same prefix in their aliases, and therefore the same tag or no tag. The tag identifies the
/// cluster and node that the rows belong to.
/// </summary>
/// <param name="Prefix">The start of the aliases, with the length of a tag.</param>
/// <param name="Count">The number of rows.</param>
/// <param name="OldestMs">When the oldest row was created.</param>
/// <param name="NewestMs">When the newest row was created.</param>
/// <param name="FirstDueMs">The earliest time at which one of the rows was both created and due.</param>
/// <param name="RenewedMs">For held rows, when a relay last renewed them. For an announcement, when it expires.</param>
internal sealed record RowGroup(string? Prefix, int Count, long OldestMs, long NewestMs, long FirstDueMs, long RenewedMs)
{
    public RowTag? Tag { get; } = RowTag.Parse(Prefix);

    public RowKind Kind => Tag?.Kind ?? RowKind.Waiting;

    /// <summary>The time since which no relay has processed at least some of these rows.</summary>
    public long UnattendedSinceMs => Kind == RowKind.Waiting ? FirstDueMs : RenewedMs;
}
