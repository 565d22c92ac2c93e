namespace Swim.Core.Backups;

/// <summary>A backup file that was read to its end, and is whole.</summary>
/// <param name="Head">What it says of itself.</param>
/// <param name="LatestMs">The latest time in it: its end, or a timestamp of a node whose clock was ahead.</param>
/// <param name="Bytes">Its size.</param>
public sealed record CheckedBackup(BackupHead Head, long LatestMs, long Bytes)
{
    /// <summary>When it ended, by the clock of the node that made it.</summary>
    internal long EndedMs { get; init; } = LatestMs;

    /// <summary>Reads all of <paramref name="file"/>, and tells <paramref name="onProgress"/> how many bytes were read.</summary>
    /// <exception cref="BackupException">It is damaged, cut short, or not a backup that this version can restore.</exception>
    public static CheckedBackup Of(Stream file, Action<long> onProgress)
    {
        var (reader, latestMs) = (new BackupReader(file), 0L);
        while (reader.Next() is { } cells)
        {
            foreach (var cell in cells.Frame.Cells) latestMs = Math.Max(latestMs, cell.Timestamp.PhysicalMs);
            onProgress(reader.Offset);
        }

        return new CheckedBackup(reader.Head, Math.Max(latestMs, reader.EndedMs), reader.Offset) { EndedMs = reader.EndedMs };
    }
}
