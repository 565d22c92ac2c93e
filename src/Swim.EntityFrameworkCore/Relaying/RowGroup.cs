using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>All rows whose aliases begin alike, and so have one tag or none.</summary>
/// <param name="Prefix">As much of the aliases as a tag takes.</param>
/// <param name="Count">How many rows there are.</param>
/// <param name="OldestMs">When the first of them was written.</param>
/// <param name="NewestMs">When the last of them was written.</param>
/// <param name="FirstDueMs">The earliest time at which one of them was both written and due.</param>
/// <param name="RenewedMs">For held rows, when a relay last showed that it keeps them. For an announcement, when it ends.</param>
internal sealed record RowGroup(string? Prefix, int Count, long OldestMs, long NewestMs, long FirstDueMs, long RenewedMs)
{
    public RowTag? Tag { get; } = RowTag.Of(Prefix);

    public RowKind Kind => Tag?.Kind ?? RowKind.Waiting;

    /// <summary>Since when no relay has seen to some of these rows.</summary>
    public long UntendedSinceMs => Kind == RowKind.Waiting ? FirstDueMs : RenewedMs;
}
