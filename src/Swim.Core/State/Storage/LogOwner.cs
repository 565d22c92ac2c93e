using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Determines which node a data directory's log belongs to, without changing the directory.</summary>
internal static class LogOwner
{
    /// <summary>True if the directory has a log file or a checkpoint.</summary>
    public static bool HasLog(IDisk disk) =>
        disk.List().Any(static name => name == CheckpointManifest.FileName || Segment.TryParseName(name, out _));

    /// <summary>Returns the node that the newest readable header identifies, or null if there is none.</summary>
    public static NodeId? Of(IDisk disk)
    {
        foreach (var first in Enumerable.Reverse(Segment.ListFirstPositions(disk)))
        {
            using var file = disk.Open(Segment.NameOf(first));
            if (SegmentHeader.TryRead(file) is { } header) return header.Owner;
        }

        return FromCheckpoint(disk) ?? LogEnd.TryRead(disk)?.Owner;
    }

    private static NodeId? FromCheckpoint(IDisk disk)
    {
        try
        {
            return CheckpointManifest.TryRead(disk)?.Owner;
        }
        catch (CorruptLogException)
        {
            return null;
        }
    }
}
