namespace Swim.Core.State;

/// <summary>Describes what recovery found when it opened a log.</summary>
/// <param name="Segments">The number of log files.</param>
/// <param name="LastPosition">The position of the last record, or 0 for an empty log.</param>
/// <param name="DroppedBytes">
/// The size of the torn tail that was removed, which is what a crash left of records that were never durable.
/// </param>
/// <param name="TornFile">The file whose tail was torn, or null.</param>
/// <param name="TornOffset">The byte offset in that file at which the torn tail began.</param>
/// <param name="Bytes">The bytes that headers and records use in all log files.</param>
internal sealed record RecoveryReport(int Segments, long LastPosition, long DroppedBytes, string? TornFile, long TornOffset, long Bytes)
{
    /// <summary>The position up to which the state came from the checkpoint, or 0 if there was no checkpoint.</summary>
    public long CheckpointPosition { get; init; }

    /// <summary>The total size of the checkpoint's files.</summary>
    public long CheckpointBytes { get; init; }

    /// <summary>The number of records that were replayed.</summary>
    public long Replayed { get; init; }

    /// <summary>The number of buckets in the checkpoint that couldn't be read.</summary>
    public int DamagedBuckets { get; init; }

    /// <summary>The ranges of the log that were durable but couldn't be read. Only the first <see cref="DamageMax"/> are listed.</summary>
    public IReadOnlyList<LogDamage> Damage { get; init; } = [];

    /// <summary>The maximum number of entries in <see cref="Damage"/>.</summary>
    public const int DamageMax = 256;
}
