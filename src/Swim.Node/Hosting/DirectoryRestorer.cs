using System.Security.Cryptography;
using System.Text;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Platform;

namespace Swim.Node.Hosting;

/// <summary>
/// Restores a backup into an empty data directory, which then belongs to the first node of a new cluster. The restore either completes, or
/// leaves nothing that a node would start from.
/// </summary>
/// <param name="options">The options that specify the directory, the new cluster's name and the memory limit.</param>
internal sealed class DirectoryRestorer(NodeOptions options)
{
    private const string LockName = "lock";
    private const string SourceClusterFile = "restored-from";

    /// <summary>
    /// True if the operator has confirmed that this machine's clock is correct, although the backup finished at a later time.
    /// </summary>
    public bool TrustsClock { get; init; }

    /// <summary>
    /// Returns the name of the cluster from whose backup a directory was restored, or an empty string if it wasn't restored.
    /// </summary>
    public static string SourceClusterOf(IDisk disk) => Encoding.UTF8.GetString(AtomicFile.TryRead(disk, SourceClusterFile) ?? []);

    /// <summary>Checks that a backup can be restored into the directory, without changing the directory.</summary>
    /// <exception cref="DiskException">The directory is in use, or contains files that a restore must not touch.</exception>
    public void ThrowIfNotEmpty()
    {
        var path = options.DataDirectory;
        if (File.Exists(path)) throw new DiskException($"{path} is a file. Name an empty directory.");
        if (LinuxDisk.IsInUse(path)) throw new DirectoryInUseException(Path.GetFullPath(path));
        if (Directory.Exists(path))
            ThrowIfNotEmpty([.. DiskErrors.Translated($"list {path}", () => Directory.GetFiles(path)).Select(Path.GetFileName)!]);
    }

    /// <summary>
    /// Restores the backup. After an exception, the directory is emptied again as far as the disk allows, and no node starts from any files
    /// that remain.
    /// </summary>
    /// <exception cref="BackupException">The backup can't be restored with this cluster name or this clock.</exception>
    /// <exception cref="DiskException">The directory can't be used.</exception>
    public Restored Write(Stream file, CheckedBackup backup, Action<long> onProgress)
    {
        if (Validate(backup) is { } reason) throw new BackupException(reason);
        using var disk = LinuxDisk.OpenDirectory(options.DataDirectory);
        ThrowIfNotEmpty(disk.List());
        RestoreMarks.Begin(disk);
        try
        {
            DeleteRestoredFiles(disk);
            var self = NodeIdentity.Open(disk).Id;
            var restored = RestoreState(disk, self, file, onProgress);
            if (IsInFuture(backup.LatestMs)) new Restamper(disk, self, options.Memory.Bytes).Run(HostClock.Now.WallMs);
            AtomicFile.Write(disk, SourceClusterFile, Encoding.UTF8.GetBytes(backup.Head.Cluster));
            RestoreMarks.End(disk, options.Cluster);
            return restored;
        }
        catch (Exception failure) when (failure is not DiskSyncException)
        {
            DeleteRestoredFiles(disk);
            RestoreMarks.GiveUp(disk);
            throw;
        }
    }

    private static bool IsInFuture(long unixMs) => unixMs - HostClock.Now.WallMs > HybridLogicalClock.HoldAheadMs;

    private static bool IsWrittenByRestore(string name) => RestoreMarks.IsOfRestore(name) || NodeIdentity.IsIdentityFile(name)
        || name == SourceClusterFile || name == AtomicFile.TemporaryOf(SourceClusterFile);

    private static void DeleteRestoredFiles(LinuxDisk disk)
    {
        foreach (var name in disk.List().Where(static name => IsWrittenByRestore(name) && !RestoreMarks.IsUnfinished(name)))
            disk.Delete(name);
    }

    // Subdirectories are allowed, such as lost+found on a volume. So are the files of an interrupted restore.
    private void ThrowIfNotEmpty(IReadOnlyList<string> files)
    {
        var isUnfinished = files.Any(RestoreMarks.IsUnfinished);
        if (files.FirstOrDefault(name => name != LockName && !(isUnfinished && IsWrittenByRestore(name))) is not { } name) return;
        throw new DiskException($"{options.DataDirectory} is not empty: it has the file {name}. Name an empty directory.");
    }

    // This is a separate method so that the restored state can be garbage-collected before restamping loads it again.
    private Restored RestoreState(LinuxDisk disk, NodeId self, Stream file, Action<long> onProgress) =>
        new Restore(disk, self, options.Memory.Bytes) { OnProgress = onProgress }
            .Run(file, HostClock.Now, new Prng(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))));

    private string? Validate(CheckedBackup backup)
    {
        if (backup.Head.Cluster == options.Cluster)
            return $"It is of the cluster '{options.Cluster}'. Give the new cluster another name, or surviving nodes of the old one could join it.";
        if (TrustsClock || !IsInFuture(backup.EndedMs)) return null;
        return $"It is {(backup.EndedMs - HostClock.Now.WallMs) / 1_000} s ahead of this machine's clock, so nodes would refuse its data. "
            + "Correct the clock. If it is right, add --restamp.";
    }
}
