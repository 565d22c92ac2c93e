using Swim.Core.Contract;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Clients request archived workflows faster than the disks can read them.</summary>
public sealed class ReadBacklogTests
{
    private const int PeriodMs = 5_000;

    [Theory]
    [InlineData(1, 1_024)]
    [InlineData(1, 3)]
    [InlineData(3, 1_024)]
    [Trait("Speed", "Long")]
    public void A_recurring_job_whose_last_run_is_archived_keeps_running(int nodes, int waitingMax)
    {
        var cluster = new SealingCluster(nodes, adjust: world => world.Archiving = AtOnce with { WaitingMax = waitingMax });
        var archived = cluster.Seal(KeysOf(static _ => true).Take(60));
        var schedule = new ScheduleCommand("default", "often", ScheduleAction.Create)
        {
            Timing = new($"@every {PeriodMs / 1_000}s", CatchUp: CatchUpPolicy.None),
            Definition = Submission("").Definition,
        };
        Assert.IsType<ScheduleShown>(cluster.Ask(schedule));
        cluster.Simulator.World.HasFlakyHistory = true;

        var (rejected, lagMaxMs) = (0, 0L);
        for (var request = 0; request < 3_000; request++)
        {
            cluster.Nodes[request % nodes].Ask(Get(archived[request % archived.Length]), reply => rejected += reply is Refused ? 1 : 0);
            cluster.Run(0.01);
            if (request > 1_000 && request % 100 == 0) lagMaxMs = Math.Max(lagMaxMs, cluster.Simulator.TrueMs - ProgressOf(cluster).TickMs);
        }

        Assert.True(rejected > 100, $"The disks have kept up, except for {rejected} requests.");
        Assert.InRange(lagMaxMs, 0, PeriodMs + 2_000);
        Assert.Equal(0, ProgressOf(cluster).Skipped);
    }

    private static ScheduleProgress ProgressOf(SealingCluster cluster) =>
        Assert.IsType<ScheduleShown>(cluster.Ask(new ScheduleCommand("default", "often", ScheduleAction.Get))).View!.Progress;
}
