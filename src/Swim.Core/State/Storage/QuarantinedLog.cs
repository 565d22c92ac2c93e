using System.Buffers.Binary;
using System.Globalization;

namespace Swim.Core.State;

/// <summary>
/// Quarantines the log of a node that has been removed from its cluster. The old data must no longer take part in replication, but must not
/// be lost either. The files stay until other nodes are known to have everything in them.
/// </summary>
/// <remarks>
/// The removal is first recorded in a marker file. At the next startup, before anything is read, the log's files are renamed with the
/// prefix <c>aside-EPOCH-</c>. A crash at any moment therefore leaves each file intact under one name or the other. An epoch is a node's
/// startup counter.
/// </remarks>
internal static class QuarantinedLog
{
    private const string MarkerFileName = "removed";
    private const string StateSinceFileName = "state-since";
    private const string Prefix = "aside-";

    /// <summary>Records that the node was removed as of <paramref name="epoch"/>, so that the next startup quarantines its log.</summary>
    public static void MarkRemoved(IDisk disk, ulong epoch) => WriteEpoch(disk, MarkerFileName, epoch);

    /// <summary>Returns true from <see cref="MarkRemoved"/> until the log has been quarantined.</summary>
    public static bool IsMarkedRemoved(IDisk disk) => disk.List().Contains(MarkerFileName);

    /// <summary>
    /// Quarantines the log if it is marked. Call this method at startup with the new <paramref name="epoch"/>, before opening the log.
    /// <paramref name="keep"/> lists the files that don't belong to the log. Returns the epoch in which the node's current state began, or
    /// 0 if that was its first epoch.
    /// </summary>
    public static ulong Prepare(IDisk disk, ulong epoch, IReadOnlyCollection<string> keep)
    {
        var names = disk.List();
        var sinceEpoch = ReadEpoch(disk, StateSinceFileName);
        if (!names.Contains(MarkerFileName)) return sinceEpoch;
        var removedEpoch = ReadEpoch(disk, MarkerFileName);
        // The epoch is saved before the first file is renamed, so that a restart after a crash continues with the same prefix.
        if (sinceEpoch <= removedEpoch) WriteEpoch(disk, StateSinceFileName, sinceEpoch = Math.Max(epoch, removedEpoch + 1));
        var prefix = PrefixOf(sinceEpoch);
        foreach (var name in names.Where(name => !IsMarkerFile(name) && !name.StartsWith(Prefix, StringComparison.Ordinal)
            && !keep.Any(kept => name == kept || name == AtomicFile.TemporaryOf(kept))))
        {
            disk.Rename(name, prefix + name);
        }

        disk.SyncDirectory();
        disk.Delete(MarkerFileName);
        disk.SyncDirectory();
        return sinceEpoch;
    }

    /// <summary>
    /// Passes all quarantined logs to <paramref name="receiver"/>, oldest first. Returns the number of logs that can't be read, which stay
    /// on disk.
    /// </summary>
    public static int Read(IDisk disk, CellLogOptions options, LogReceiver receiver)
    {
        var unreadable = 0;
        foreach (var prefix in Prefixes(disk))
        {
            try
            {
                CellLog.Open(new PrefixedDisk(disk, prefix), options, receiver, out _).Dispose();
            }
            catch (Exception damage) when (damage is CorruptLogException or LogFormatException)
            {
                unreadable++;
            }
        }

        return unreadable;
    }

    /// <summary>Deletes all quarantined logs, once other nodes have their data.</summary>
    public static void Delete(IDisk disk)
    {
        foreach (var name in disk.List().Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal))) disk.Delete(name);
        disk.SyncDirectory();
    }

    internal static List<string> Prefixes(IDisk disk) =>
        [.. disk.List().Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal) && name.Length > PrefixOf(0).Length)
            .Select(static name => name[..PrefixOf(0).Length]).Distinct().Order(StringComparer.Ordinal)];

    private static bool IsMarkerFile(string name) =>
        name.StartsWith(MarkerFileName, StringComparison.Ordinal) || name.StartsWith(StateSinceFileName, StringComparison.Ordinal);

    private static string PrefixOf(ulong sinceEpoch) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{sinceEpoch:x16}-");

    private static ulong ReadEpoch(IDisk disk, string name) =>
        AtomicFile.TryRead(disk, name) is { Length: 8 } bytes ? BinaryPrimitives.ReadUInt64BigEndian(bytes) : 0;

    private static void WriteEpoch(IDisk disk, string name, ulong value)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, value);
        AtomicFile.Write(disk, name, bytes);
    }
}
