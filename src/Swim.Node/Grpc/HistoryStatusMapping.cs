using Swim.Node.Hosting;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the part of a node's status that describes its history files, which archive finished workflows, and the disk space that is left
/// for them.
/// </summary>
internal static class HistoryStatusMapping
{
    /// <summary>Returns null if the node has no history files.</summary>
    public static HistoryStatus? ToProto(StateSnapshot state)
    {
        if (state.History is not { Files: > 0 } history) return null;
        var status = new HistoryStatus
        {
            Workflows = history.Workflows,
            Bytes = history.Bytes,
            Files = history.Files,
            DiskShort = state.IsDiskLow,
        };
        if (state.DiskFreeBytes is { } free) status.DiskFreeBytes = free;
        if (state.TimeUntilDiskLow is { } timeUntilLow) status.DiskLastsMs = (long)timeUntilLow.TotalMilliseconds;
        return status;
    }
}
