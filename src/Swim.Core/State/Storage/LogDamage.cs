namespace Swim.Core.State;

/// <summary>Describes a range of the write-ahead log that was durable, but can't be read.</summary>
/// <param name="File">The damaged file. If a file is missing, this is the file that should follow its records.</param>
/// <param name="Offset">Where the damage begins, in bytes from the start of the file.</param>
/// <param name="Bytes">The number of unreadable bytes, or 0 if they are missing.</param>
/// <param name="First">The position of the first lost record.</param>
/// <param name="Last">The position of the last lost record. It is less than <paramref name="First"/> if no record was lost.</param>
/// <param name="Buckets">The buckets that the lost records may have changed, or null if they may have changed any bucket.</param>
internal sealed record LogDamage(string File, long Offset, long Bytes, long First, long Last, IReadOnlyList<int>? Buckets)
{
    /// <summary>The number of lost records.</summary>
    public long Records => Last - First + 1;

    /// <summary>
    /// If the end of the log is lost, a description of what happened to it. More records than the reported range may then be missing.
    /// </summary>
    internal string? LostEndReason { get; init; }
}
