using System.Text;
using Swim.Core.Cells.Packs;
using Swim.Core.Storage;

namespace Swim.Core.Backups;

/// <summary>The two small files that keep a node from starting on half a restore, or under the name of the old cluster.</summary>
public static class RestoreMarks
{
    private const string Unfinished = "restoring";
    private const string Finished = "restored";

    /// <summary>True for the name of the file that shows a restore to be unfinished.</summary>
    public static bool IsUnfinished(string name) => name == Unfinished;

    /// <summary>True for the name of a file that <see cref="Restore"/> or these marks may have written.</summary>
    public static bool IsOfRestore(string name) =>
        name is Unfinished or Segment.NextName or Shards.NextName or IndexSwap.FileName
        || new[] { Finished, CheckpointManifest.Name, LogEnd.Name }.Any(whole => name == whole || name == AtomicFile.TemporaryOf(whole))
        || Segment.TryParseName(name, out _) || Shards.TryParse(name) is not null || HistoryFile.NumberOf(name) is not null;

    /// <summary>Before anything else is written.</summary>
    public static void Begin(IDisk disk)
    {
        if (!disk.List().Contains(Unfinished)) disk.Create(Unfinished, 0).Dispose();
        disk.SyncDirectory();
    }

    /// <summary>After all else is durable.</summary>
    public static void End(IDisk disk, string cluster)
    {
        AtomicFile.Write(disk, Finished, Encoding.UTF8.GetBytes(cluster));
        GiveUp(disk);
    }

    /// <summary>After all that a restore wrote is deleted.</summary>
    public static void GiveUp(IDisk disk)
    {
        disk.SyncDirectory();
        disk.Delete(Unfinished);
        disk.SyncDirectory();
    }

    /// <summary>Before a node of that cluster uses the directory.</summary>
    /// <exception cref="DiskException">It must not.</exception>
    public static void Check(IDisk disk, string cluster)
    {
        if (disk.List().Contains(Unfinished)) throw new DiskException("The data directory holds an unfinished restore. Run 'swim restore' again.");
        if (AtomicFile.TryRead(disk, Finished) is not { } bytes || Encoding.UTF8.GetString(bytes) is var name && name == cluster) return;
        throw new DiskException($"The data directory was restored for the cluster '{name}', not '{cluster}'. Start the node with --cluster {name}.");
    }
}
