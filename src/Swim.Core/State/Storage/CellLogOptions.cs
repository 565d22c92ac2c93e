using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Configures the files of a <see cref="CellLog"/>, which is a node's write-ahead log.</summary>
internal sealed record CellLogOptions
{
    /// <summary>The largest <see cref="SegmentBytes"/>: 1 GiB.</summary>
    public const int SegmentBytesMax = 1 << 30;

    /// <summary>
    /// The node to which the log belongs. A file that another node wrote is rejected, so that a copied data directory is detected.
    /// </summary>
    public NodeId Owner { get; init; }

    /// <summary>
    /// The size of one log file, which is preallocated and filled with zeros. A record that needs more gets a larger file. The default is
    /// 64 MiB.
    /// </summary>
    public int SegmentBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The size of the first file, if that is less than <see cref="SegmentBytes"/>. Each further file is then twice as large as the
    /// previous one, until the files have the full size.
    /// </summary>
    internal int FirstSegmentBytes { get; init; } = SegmentBytesMax;

    /// <summary>How many bytes can wait for a flush before an append flushes them automatically. The default is 8 MiB.</summary>
    public int PendingBytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// How many bytes of records make a new checkpoint due. If the last checkpoint is larger, its size applies instead, so that checkpoints
    /// never write more than the log does. The default is 64 MiB.
    /// </summary>
    public long CheckpointBytes { get; init; } = 64 << 20;

    /// <summary>
    /// If true, recovery skips durable data that can't be read, and reports the buckets that may be affected. Use it if other nodes can
    /// supply those buckets, or if the loss is acceptable. If false, which is the default, a damaged log isn't opened.
    /// </summary>
    public bool AcceptsDamage { get; init; }

    /// <summary>The highest language level whose log can be opened. Only tests and the simulator change it.</summary>
    internal int Level { get; init; } = ClusterVersion.Latest;

    /// <summary>Returns a message for each invalid value. The sequence is empty if the options are valid.</summary>
    public IEnumerable<string> Validate()
    {
        if (SegmentBytes is < SegmentHeader.Size or > SegmentBytesMax)
            yield return $"{nameof(SegmentBytes)} ({SegmentBytes}) must lie between {SegmentHeader.Size} and {SegmentBytesMax}.";
        if (PendingBytesMax < 0)
            yield return $"{nameof(PendingBytesMax)} ({PendingBytesMax}) must not be negative.";
        if (CheckpointBytes < 1)
            yield return $"{nameof(CheckpointBytes)} ({CheckpointBytes}) must be at least 1.";
    }

    /// <summary>
    /// Returns the size of the file that follows a file of <paramref name="bytes"/>. Pass 0 to get the size of the first file.
    /// </summary>
    internal long SegmentBytesAfter(long bytes) => Math.Min(SegmentBytes, Math.Max(FirstSegmentBytes, 2 * bytes));
}
