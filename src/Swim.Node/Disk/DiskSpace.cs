using Swim.Core.Primitives;
using Swim.Core.Sealing;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>
/// Watches how much room the history has left, and how quickly it grows. Deleting needs the log and checkpoints, so room for those is kept:
/// a disk that the history had filled could never be emptied.
/// </summary>
/// <param name="logBytes">What the log may grow by until a checkpoint replaces it, with the files that it prepares.</param>
internal sealed class DiskSpace(long logBytes)
{
    // The files that are written while old ones are emptied.
    private const long RewriteBytes = 32 << 20;

    private static readonly TimeSpan SamplePeriod = TimeSpan.FromMinutes(1), GrowthWindow = TimeSpan.FromDays(1);

    private readonly Queue<(long Ticks, long Bytes)> _samples = [];
    private long _sampleTicks = long.MinValue;

    /// <summary>Null where the file system does not say.</summary>
    public long? FreeBytes { get; private set; }

    /// <summary>Never for a node without history files.</summary>
    public bool IsShort { get; private set; }

    /// <summary>Until it <see cref="IsShort"/>, if the history grows as in the last day; null where that has not grown.</summary>
    public TimeSpan? Lasts { get; private set; }

    /// <summary>Of the file system that has the directory.</summary>
    public static long? FreeBytesOf(string directory)
    {
        try
        {
            return HostPlatform.Current.FreeBytesOf(Path.GetFullPath(directory));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Look(Now now, long? freeBytes, HistoryLook history, long checkpointBytes)
    {
        // The log grows to the size of the checkpoint, and then a second checkpoint is written beside the first.
        var reserve = logBytes + (2 * checkpointBytes) + RewriteBytes;
        // Free space swings with each checkpoint, and the refusals are not to follow each swing.
        IsShort = history.Files > 0 && freeBytes < (IsShort ? reserve + (reserve / 8) : reserve);
        FreeBytes = freeBytes;
        Lasts = history.Files > 0 && freeBytes is { } free && GrowthOf(now, history.Bytes) is > 0 and var perSecond
            ? TimeSpan.FromSeconds(Math.Clamp((free - reserve) / perSecond, 0, TimeSpan.FromDays(36_500).TotalSeconds))
            : null;
    }

    // In bytes a second; 0 in the first minute.
    private double GrowthOf(Now now, long bytes)
    {
        if (now.Ticks >= _sampleTicks)
        {
            _samples.Enqueue((now.Ticks, bytes));
            _sampleTicks = now.After(SamplePeriod);
        }

        while (now.Since(_samples.Peek().Ticks) > GrowthWindow) _samples.Dequeue();
        var (ticks, before) = _samples.Peek();
        return now.Since(ticks) < SamplePeriod ? 0 : (bytes - before) / now.Since(ticks).TotalSeconds;
    }
}
