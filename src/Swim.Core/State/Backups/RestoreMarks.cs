using System.Text;

namespace Swim.Core.State;

/// <summary>
/// Manages the two marker files of a restore. <c>restoring</c> prevents a node from starting on an unfinished restore. <c>restored</c>
/// holds the new cluster's name, so that the node can't start under the old cluster's name.
/// </summary>
internal static class RestoreMarks
{
    private const string UnfinishedFileName = "restoring";
    private const string FinishedFileName = "restored";

    /// <summary>Returns true if this is the name of the file that marks a restore as unfinished.</summary>
    public static bool IsUnfinished(string name) => name == UnfinishedFileName;

    /// <summary>Returns true if <see cref="Restore"/> or this class may have written a file with this name.</summary>
    public static bool IsOfRestore(string name) =>
        name is UnfinishedFileName or Segment.TemporaryName or Shards.TemporaryName or IndexSwap.FileName
        || new[] { FinishedFileName, CheckpointManifest.FileName, LogEnd.FileName }
            .Any(fileName => name == fileName || name == AtomicFile.TemporaryOf(fileName))
        || Segment.TryParseName(name, out _) || Shards.TryParse(name) is not null || HistoryFile.NumberOf(name) is not null;

    /// <summary>Marks a restore as unfinished. Call this method before writing anything else.</summary>
    public static void Begin(IDisk disk)
    {
        if (!disk.List().Contains(UnfinishedFileName)) disk.Create(UnfinishedFileName, 0).Dispose();
        disk.SyncDirectory();
    }

    /// <summary>Marks a restore as finished. Call this method after everything else is durable.</summary>
    public static void End(IDisk disk, string cluster)
    {
        AtomicFile.Write(disk, FinishedFileName, Encoding.UTF8.GetBytes(cluster));
        GiveUp(disk);
    }

    /// <summary>Removes the marker of an unfinished restore. Call this method after deleting everything that the restore wrote.</summary>
    public static void GiveUp(IDisk disk)
    {
        disk.SyncDirectory();
        disk.Delete(UnfinishedFileName);
        disk.SyncDirectory();
    }

    /// <summary>Verifies that a node of the given cluster may use the directory.</summary>
    /// <exception cref="DiskException">The restore is unfinished, or was for another cluster.</exception>
    public static void Check(IDisk disk, string cluster)
    {
        if (disk.List().Contains(UnfinishedFileName))
            throw new DiskException("The data directory holds an unfinished restore. Run 'swim restore' again.");
        if (AtomicFile.TryRead(disk, FinishedFileName) is not { } bytes || Encoding.UTF8.GetString(bytes) is var name && name == cluster)
            return;
        throw new DiskException(
            $"The data directory was restored for the cluster '{name}', not '{cluster}'. Start the node with --cluster {name}.");
    }
}
