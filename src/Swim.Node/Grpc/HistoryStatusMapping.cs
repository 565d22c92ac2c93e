using Swim.Node.Hosting;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>What the status of a node says of its history files.</summary>
internal static class HistoryStatusMapping
{
    /// <summary>Null where there are none.</summary>
    public static HistoryStatus? ToProto(StateSnapshot state)
    {
        if (state.History is not { Files: > 0 } history) return null;
        var status = new HistoryStatus
        {
            Workflows = history.Workflows,
            Bytes = history.Bytes,
            Files = history.Files,
            DiskShort = state.IsDiskShort,
        };
        if (state.DiskFreeBytes is { } free) status.DiskFreeBytes = free;
        if (state.DiskLasts is { } lasts) status.DiskLastsMs = (long)lasts.TotalMilliseconds;
        return status;
    }
}
