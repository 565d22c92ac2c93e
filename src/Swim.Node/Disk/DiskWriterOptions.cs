namespace Swim.Node.Disk;

/// <summary>Specifies the queue limits and timing of a <see cref="DiskWriter"/>.</summary>
internal sealed record DiskWriterOptions
{
    /// <summary>Gets the maximum number of queued records. It must be at least 1. The default is 65,536.</summary>
    public int QueueRecordsMax { get; init; } = 65_536;

    /// <summary>Gets the maximum total size of the queued records, in bytes. It must be at least 1. The default is 64 MiB.</summary>
    /// <remarks>A record that exceeds this size is accepted when the queue is empty.</remarks>
    public long QueueBytesMax { get; init; } = 64 << 20;

    /// <summary>Gets the delay before a write to a full disk is retried. It must be positive. The default is 1 second.</summary>
    public TimeSpan FullRetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the rate at which a paced checkpoint is written while the log grows slowly. It must be at least 1. The default is 4 MiB.
    /// </summary>
    public int CheckpointBytesPerSecond { get; init; } = 4 << 20;

    /// <summary>Validates the options.</summary>
    /// <returns>A message for each error. The sequence is empty if the options are valid.</returns>
    public IEnumerable<string> Validate()
    {
        if (QueueRecordsMax < 1) yield return $"{nameof(QueueRecordsMax)} ({QueueRecordsMax}) must be at least 1.";
        if (QueueBytesMax < 1) yield return $"{nameof(QueueBytesMax)} ({QueueBytesMax}) must be at least 1.";
        if (FullRetryInterval <= TimeSpan.Zero) yield return $"{nameof(FullRetryInterval)} ({FullRetryInterval}) must be positive.";
        if (CheckpointBytesPerSecond < 1)
            yield return $"{nameof(CheckpointBytesPerSecond)} ({CheckpointBytesPerSecond}) must be at least 1.";
    }
}
