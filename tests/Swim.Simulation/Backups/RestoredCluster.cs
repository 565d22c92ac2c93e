using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Backups;

/// <summary>A new simulated cluster whose first node has the data of a backup. None of its nodes runs yet.</summary>
internal sealed class RestoredCluster : IObserver
{
    private const long MemoryBytes = 1L << 30;

    /// <summary>It has the clock and the settings of the <paramref name="old"/> one.</summary>
    public RestoredCluster(Simulator old, byte[] file, int nodes, long batchBytes)
    {
        var prng = old.Draw("restore");
        Simulator = new Simulator(prng.NextUInt64(), nodes);
        (Simulator.World.Archiving, Simulator.World.Retention, Simulator.World.HasLongTurns) = (old.World.Archiving ?? new(), old.World.Retention, true);
        Simulator.World.Observers.Add(this);
        Simulator.Timeline.RunUntil(old.Timeline.Ticks);
        Simulator.StepClocks(old.TotalClockStep);
        var first = Simulator.Nodes[0];
        using var stream = new MemoryStream(file);
        Restored = new Restore(first.Disk, first.Id, MemoryBytes) { BatchBytes = batchBytes }.Run(stream, new Now(0, Simulator.TrueMs), prng);
        if (old.Skew > TimeSpan.Zero) new Restamper(first.Disk, first.Id, MemoryBytes).Run(Simulator.TrueMs);
        first.CopyArchivesFromDisk();
    }

    public Simulator Simulator { get; }

    public Restored Restored { get; }

    /// <summary>The attempts that its nodes have begun.</summary>
    public List<StartTask> Started { get; } = [];

    public void OnTaskStarted(int node, StartTask task) => Started.Add(task);

    /// <summary>Null where no answer comes.</summary>
    public Reply? Ask(Command command, int node = 0)
    {
        Reply? reply = null;
        Simulator.Nodes[node].Ask(command, answer => reply = answer);
        Simulator.RunUntil(() => reply is not null, TimeSpan.FromSeconds(30));
        return reply;
    }
}
