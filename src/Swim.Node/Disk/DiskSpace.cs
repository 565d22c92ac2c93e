using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>
/// Tracks how much disk space is left for history files, which archive finished workflows, and how quickly those files grow. It keeps a
/// reserve for the log and checkpoints. Deleting workflows requires writing to both, so a completely full disk could never be emptied.
/// </summary>
/// <param name="logBytes">The space that the log can take before a checkpoint replaces it, including its preallocated files.</param>
internal sealed class DiskSpace(long logBytes)
{
    // Space for the new history files that are written while old ones are compacted.
    private const long RewriteBytes = 32 << 20;

    private static readonly TimeSpan SamplePeriod = TimeSpan.FromMinutes(1), GrowthWindow = TimeSpan.FromDays(1);

    // A warning must outlast a weekend. A burst of a few minutes says little about the coming days.
    private static readonly TimeSpan WarningTime = TimeSpan.FromDays(3), TrendTimeMin = TimeSpan.FromHours(6);

    private readonly Queue<(long Ticks, long Bytes)> _samples = [];
    private long _nextSampleTicks = long.MinValue;

    /// <summary>The free space, or null if the file system doesn't report it.</summary>
    public long? FreeBytes { get; private set; }

    /// <summary>True if the free space is below the reserve. It is always false for a node without history files.</summary>
    public bool IsLow { get; private set; }

    /// <summary>
    /// True if <see cref="IsLow"/> is approaching: the history has used four fifths of its room, or will use the rest within three days.
    /// </summary>
    public bool IsFilling { get; private set; }

    /// <summary>
    /// The time until <see cref="IsLow"/> becomes true, if the history keeps growing as it did in the last day. It is null if the history
    /// hasn't grown.
    /// </summary>
    public TimeSpan? TimeUntilLow { get; private set; }

    /// <summary>Returns the free space of the file system that contains a directory, or null if it can't be read.</summary>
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

    public void Update(Now now, long? freeBytes, HistoryLook history, long checkpointBytes)
    {
        // The log grows to the size of the checkpoint, and then a second checkpoint is written beside the first.
        var reserve = logBytes + (2 * checkpointBytes) + RewriteBytes;
        // Free space fluctuates with each checkpoint. The hysteresis keeps the node from switching between accepting and rejecting
        // workflows each time.
        IsLow = history.Files > 0 && freeBytes < (IsLow ? reserve + (reserve / 8) : reserve);
        FreeBytes = freeBytes;
        TimeUntilLow = history.Files > 0 && freeBytes is { } free && MeasureGrowth(now, history.Bytes) is > 0 and var perSecond
            ? TimeSpan.FromSeconds(Math.Clamp((free - reserve) / perSecond, 0, TimeSpan.FromDays(36_500).TotalSeconds))
            : null;
        IsFilling = history.Files > 0 && !IsLow && (freeBytes - reserve < history.Bytes / 4
            || (TimeUntilLow < WarningTime && now.Since(_samples.Peek().Ticks) >= TrendTimeMin));
    }

    // Records a sample if one is due, and returns the history's growth in bytes per second. Returns 0 during the first minute.
    private double MeasureGrowth(Now now, long bytes)
    {
        if (now.Ticks >= _nextSampleTicks)
        {
            _samples.Enqueue((now.Ticks, bytes));
            _nextSampleTicks = now.After(SamplePeriod);
        }

        while (now.Since(_samples.Peek().Ticks) > GrowthWindow) _samples.Dequeue();
        var (ticks, oldestBytes) = _samples.Peek();
        return now.Since(ticks) < SamplePeriod ? 0 : (bytes - oldestBytes) / now.Since(ticks).TotalSeconds;
    }
}
