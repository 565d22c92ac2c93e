using Swim.Core.Kernel;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Cells;
using Swim.Core.Tests.Membership;
using Swim.Core.Tests.Tidy;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>
/// Cells and membership packets that the first release could express keep its bytes, because replicas compare cells and member records by
/// their bytes. The file has what that release wrote, one sample per line.
/// </summary>
public sealed class FirstReleaseTests
{
    private static readonly ILookup<string, string> Then = Repository.Read("tests/Swim.Core.Tests/Kernel/first-release.txt")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(static line => line.Split(' ')).ToLookup(static line => line[0], static line => line[1]);

    private static readonly string[] Later =
    [
        nameof(CellKind.NewCluster), nameof(CellKind.SagaVerdict), nameof(CellKind.Effect), nameof(CellKind.RollbackBegun),
        nameof(CellKind.Submitter), nameof(CellKind.Canceller), nameof(CellKind.TokenRevoked), nameof(CellKind.Idle),
        nameof(CellKind.OutputTail), nameof(CellKind.Displaced), nameof(CellKind.LevelRaised), nameof(CellKind.Plan),
        nameof(CellKind.Trace), nameof(CellKind.TaskCheckpoint), nameof(CellKind.LogPage), "Stolen",
        "Lineage", "Event", "PhaseEntered", "ConditionFalse", "EventUsed", "Reopened", "Paused", "Intervention", "AttemptPassed",
        "Schedule", "ScheduleProgress", "Backfill", "NamespaceLimits", "RunZone", "TriggeredRun", "LastRun", "Votes", "ClusterPaused",
        "ClusterOrigin", "ClustersJoined", "SkippedCall", "AwaitedParent", "Released", "FailureReported", "CommitMarker", "Term",
        "JournalEntry", "UnconfirmedCall",
        "ForcedCancel", "ChildForked", "PoolPaused", "Successor", "LevelCountdown", "ClaimProposal", "KeyHeld", "SuccessConfirmed",
        "Delivery", "RecentEventIds", "DroppedAttempts", "Kept", "HandlerMarks", "RaceWinner", "SignalReported", "StrayEffect"];

    public static TheoryData<string> Kinds => [.. Then.Select(static sample => sample.Key)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void What_it_reads_is_written_as_it_wrote_it(string kind)
    {
        var now = Now().Where(sample => sample.Kind == kind).Select(static sample => Convert.ToHexStringLower(sample.Bytes)).ToHashSet();
        Assert.Equal([], Then[kind].Where(bytes => !now.Contains(bytes)));
    }

    [Fact]
    public void Every_kind_of_cell_that_it_has_is_among_them() => Assert.Equal(
        [], Enum.GetNames<CellKind>().Except(Later).Where(static kind => !Then.Contains(kind)));

    private static PushCells PushOf(Cell cell) => new([new DeltaFrame(17, 5, 6, 6, [cell], null)]);

    private static IEnumerable<(string Kind, byte[] Bytes)> Now() =>
    [
        .. CellSamples.All().Select(static cell => (cell.Key.Kind.ToString(), PeerCodec.Encode(PushOf(cell)))),
        .. PacketSamples.All().Select(static packet => ("Packet", packet)),
    ];
}
