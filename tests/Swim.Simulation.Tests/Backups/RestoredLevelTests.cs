using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

public sealed class RestoredLevelTests
{
    [Fact]
    public void A_restore_stores_the_language_level_and_drops_the_countdown()
    {
        var cluster = new SealingCluster();
        var settings = cluster.Simulator.World.Settings;
        cluster.Simulator.World.Settings = usual => settings(usual) with
        {
            Level = ClusterVersion.Trial,
            LevelRaising = new() { IsFirstStartAtLevel = true },
        };
        cluster.Nodes[0].Crash(losesPower: false);
        cluster.Nodes[0].Start();
        Assert.True(cluster.RunUntil(() => HasCountdown(cluster[0])));
        cluster.Simulator.World.Settings = settings;

        var restored = cluster.Restore(cluster.BackUp()).Simulator.Nodes[0].Replica!;

        Assert.Equal((ClusterVersion.Latest, false), (restored.StoredLevel, HasCountdown(restored)));
    }

    private static bool HasCountdown(ReplicaCore replica) =>
        replica.Held.SelectMany(static bucket => bucket.Cells).Any(static cell => cell.Key.Kind == CellKind.LevelCountdown);
}
