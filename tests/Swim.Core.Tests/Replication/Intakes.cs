using Swim.Core.Cells;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Replication.Push;

namespace Swim.Core.Tests.Replication;

internal static class Intakes
{
    /// <summary>For a store that seals nothing.</summary>
    public static FrameIntake Of(ReplicaCall call, CellStore store, ClockMonitor clock) =>
        new(call, store, clock, new SealedArrivals(call, store, new PackLoads(call, store, new HistoryJobs(call))));
}
