using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Tests.Replication;

internal static class Intakes
{
    /// <summary>For a store that seals nothing.</summary>
    public static FrameIntake Of(TurnContext call, CellStore store, ClockMonitor clock)
    {
        var user = new NoPackUser();
        var loads = new ArchiveLoader(call, store, new HistoryJobRunner(call), user);
        return new FrameIntake(call, store, clock, new ArchiveArrivalGate(call, store, loads, user), static _ => true);
    }
}
