using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Everything;

/// <summary>Names what has happened in a run: its features, its faults, and the rare paths that nodes or clients have told of.</summary>
internal static class Coverage
{
    private static readonly string[] Faults =
    [
        nameof(CrashFault), nameof(CutFault), nameof(PauseFault), nameof(ClockFault), nameof(DriftFault), nameof(SlowDiskFault),
        nameof(FullDiskFault), nameof(JoinFault), nameof(WorkerFault), nameof(UpgradeFault), nameof(WipeFault), nameof(RestoreFault),
        nameof(DecayFault), nameof(RotFault), nameof(RestampFault), nameof(DropUnreadableFault),
    ];

    private static readonly string[] Notices =
    [
        nameof(MemoryFull), nameof(WorkflowCollected), nameof(WorkflowRefused), nameof(WorkflowSetAside), nameof(WinnerFlipped),
        nameof(KeyYielded), nameof(AttemptLost), nameof(AttemptPreempted), nameof(BreakerMoved), nameof(RollbackBegun),
        nameof(RollbackDetected), nameof(HistoryFileDamaged), nameof(ClockIsOff), nameof(StampsAreAhead), nameof(CopyLacksMemory),
        nameof(ClustersJoined), nameof(TimersMerged), nameof(AdmissionRejected), nameof(AcknowledgmentVetoed),
        nameof(AcknowledgedWithoutCopies), nameof(LinkBroke), nameof(WithdrawalChanged),
    ];

    public static IReadOnlyList<string> All { get; } = [.. Enum.GetNames<Feature>(), .. Faults, .. Notices];

    public static IReadOnlySet<string> Of(Simulator cluster, IEnumerable<Feature> features) => features.Select(static one => $"{one}")
        .Concat(cluster.Faults.Select(static fault => fault.GetType().Name))
        .Concat(cluster.Notices.All.Select(static notice => notice.Key))
        .Intersect(All).ToHashSet();
}
