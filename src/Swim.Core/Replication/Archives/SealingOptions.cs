using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Specifies when finished workflows are archived ("sealed") from memory to history files, and how those files are maintained. See
/// docs/internals/history.md.
/// </summary>
internal sealed record SealingOptions
{
    private const long DefaultBeginBytes = 256 << 20;

    /// <summary>
    /// Gets the memory that finished workflows must take before the first file is written. The file is written sooner if memory is short,
    /// unless this value is at least half of the node's memory. The default, null, means 256 MiB or a quarter of the node's memory,
    /// whichever is less.
    /// </summary>
    public long? BeginBytes { get; init; }

    /// <summary>
    /// Gets the amount of memory whose workflows go into one file. It is capped at an eighth of the node's memory. The default is 64 MiB.
    /// </summary>
    public long BatchBytes { get; init; } = 64 << 20;

    /// <summary>
    /// Gets the time for which a finished workflow stays in memory. A tenth of it applies while memory is short. The default is 10 seconds.
    /// </summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the interval in which every file is checked for damage once. The default is 1 day.</summary>
    public TimeSpan ScrubPeriod { get; init; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Gets the approximate time within which a deleted workflow is removed from disk by rewriting its file. A file in which half of the
    /// entries are deleted waits a twentieth of this time. The default is 20 hours.
    /// </summary>
    public TimeSpan RewriteAfter { get; init; } = TimeSpan.FromHours(20);

    /// <summary>
    /// How long an obsolete file waits for a checkpoint, and how long an unreadable archive entry that no other node may have is kept. The
    /// default is 10 minutes.
    /// </summary>
    internal TimeSpan CleanupTimeout => RewriteAfter / 120;

    /// <summary>
    /// How long deleted data stays in the log and the checkpoint before the checkpoints that erase it begin. The default is 50 minutes.
    /// </summary>
    internal TimeSpan LogErasureDelay => RewriteAfter / 24;

    /// <summary>The time for which a loaded archive entry stays in memory. The default is 2 seconds.</summary>
    internal TimeSpan LoadedLifetime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The amount that one background job reads, and that one turn encodes. The default is 128 KiB.</summary>
    internal int StepBytes { get; init; } = 128 << 10;

    /// <summary>The maximum number of commands and messages that may wait for a read. The default is 1,024.</summary>
    internal int WaitingMax { get; init; } = 1_024;

    /// <summary>When waiting runs move to history files too. Null, the default, keeps them in memory.</summary>
    internal DormancyOptions? Dormancy { get; init; }

    /// <summary>The memory limits of the archive index. Null means a sixteenth of the node's memory, in pages of 4 KiB.</summary>
    internal IndexLimits? Index { get; init; }

    internal long BeginBytesOf(MemoryShares shares) =>
        BeginBytes ?? Math.Min(DefaultBeginBytes, shares.ThresholdOf(MemoryPressure.Moderate));

    /// <summary>
    /// Returns true if the operator has turned history files off, by setting a threshold that isn't reached before new work is rejected.
    /// </summary>
    internal bool AvoidsFiles(MemoryShares shares) => BeginBytes >= shares.RefusesAt;

    /// <summary>Returns how long a workflow stays in memory after it has finished or begun to wait.</summary>
    internal TimeSpan QuietAt(MemoryPressure pressure) => pressure >= MemoryPressure.Moderate ? Quiet / 10 : Quiet;

    internal long BatchBytesOf(MemoryShares shares) => Math.Min(BatchBytes, shares.ArchiveBatchMax);

    /// <summary>
    /// Returns the amount that justifies another file. After a small first file, the files grow, so that there are never very many.
    /// </summary>
    internal long NextBytesOf(MemoryShares shares, int files) =>
        (long)Math.Min(BatchBytesOf(shares), (double)BeginBytesOf(shares) * (files + 1));
}
