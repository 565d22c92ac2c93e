using Swim.Core.Cells;
using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>When ended workflows go into history files, and how those are kept. Design: docs/internals/history.md.</summary>
public sealed record SealingOptions
{
    private const long UsualBeginBytes = 256 << 20;

    /// <summary>
    /// The first file is written once ended workflows take so much memory, or sooner where memory is short. With half of the node's memory
    /// or more, it is never written sooner. Null: 256 MiB, or a quarter of the node's.
    /// </summary>
    public long? BeginBytes { get; init; }

    /// <summary>One file takes workflows of so much memory, or an eighth of the node's: 64 MiB.</summary>
    public long BatchBytes { get; init; } = 64 << 20;

    /// <summary>A workflow stays in memory for so long after its end, or for a tenth of it where memory is short: 10 s.</summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Every file is checked once in this time: a day.</summary>
    public TimeSpan ScrubPeriod { get; init; } = TimeSpan.FromDays(1);

    /// <summary>A dead pack leaves the disk within about this time: 20 hours. A file that is half dead waits a twentieth of it.</summary>
    public TimeSpan RewriteAfter { get; init; } = TimeSpan.FromHours(20);

    /// <summary>How long a dead file waits for a checkpoint, and a pack that nobody else may have for its end: 10 minutes.</summary>
    internal TimeSpan Patience => RewriteAfter / 120;

    /// <summary>A pack that was read stays in memory for so long: 2 s.</summary>
    internal TimeSpan LoadedLife { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>What is read at once in the background, and packed in one turn: 128 KiB.</summary>
    internal int StepBytes { get; init; } = 128 << 10;

    /// <summary>Commands and messages that may wait for a read: 1,024.</summary>
    internal int WaitingMax { get; init; } = 1_024;

    /// <summary>Null: a sixteenth of the node's memory, in pages of 4 KiB.</summary>
    internal IndexLimits? Index { get; init; }

    internal long BeginBytesOf(MemoryShares shares) => BeginBytes ?? Math.Min(UsualBeginBytes, shares.StartOf(MemoryPressure.Moderate));

    /// <summary>True where the operator has asked for no history files, by a threshold that is not reached before new work is refused.</summary>
    internal bool AvoidsFiles(MemoryShares shares) => BeginBytes >= shares.RefusesAt;

    internal long BatchBytesOf(MemoryShares shares) => Math.Min(BatchBytes, shares.OfBatch);

    /// <summary>What is worth a further file. After a small first one they grow, so that there are never very many.</summary>
    internal long NextBytesOf(MemoryShares shares, int files) =>
        (long)Math.Min(BatchBytesOf(shares), (double)BeginBytesOf(shares) * (files + 1));
}
