namespace Swim.Core.State;

/// <summary>Describes a backup file that has been read to its end and found intact.</summary>
/// <param name="Head">The file's header.</param>
/// <param name="LatestMs">
/// The latest time in the file. That is when the backup finished, or the timestamp of a node whose clock was ahead.
/// </param>
/// <param name="Bytes">The file's size.</param>
internal sealed record CheckedBackup(BackupHead Head, long LatestMs, long Bytes)
{
    /// <summary>When the backup finished, by the clock of the node that made it.</summary>
    internal long EndedMs { get; init; } = LatestMs;

    /// <summary>
    /// Reads and verifies all of <paramref name="file"/>, and reports the number of bytes read to <paramref name="onProgress"/>.
    /// </summary>
    /// <exception cref="BackupException">The file is damaged, truncated, or not a backup that this version can restore.</exception>
    public static CheckedBackup Of(Stream file, Action<long> onProgress)
    {
        var (reader, latestMs) = (new BackupReader(file), 0L);
        while (reader.ReadNextPage() is { } cells)
        {
            foreach (var cell in cells.Frame.Cells) latestMs = Math.Max(latestMs, cell.Timestamp.PhysicalMs);
            onProgress(reader.Offset);
        }

        return new CheckedBackup(reader.Head, Math.Max(latestMs, reader.EndedMs), reader.Offset) { EndedMs = reader.EndedMs };
    }
}
