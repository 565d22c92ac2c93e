using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Checkers;

/// <summary>No task of a paused pool or handler is claimed, unless a fault has kept the pause from the node that claims it.</summary>
internal sealed class PoolPausesHoldChecker(Simulator simulator) : IChecker, IObserver
{
    private static readonly TimeSpan SpreadTime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, TimeSpan> _acknowledged = [];
    private readonly HashSet<string> _resumed = [];
    private string? _violation;

    public string Name => "PoolPausesHold";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnPauseAnswered(string name, Reply reply)
    {
        if (reply is PoolPausesShown) _acknowledged[name] = simulator.Elapsed;
    }

    public void OnResuming(string name) => _resumed.Add(name);

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell is not { Key.Kind: CellKind.Status, Status.State: TaskState.Claimed }) return;
        var replica = simulator.Nodes[node].Replica!;
        if (replica.Find(cell.Key.Workflow)?.Definition?.Tasks.ElementAtOrDefault((int)cell.Key.Subkey.A) is not { } task) return;
        foreach (var name in new[] { task.Tool, task.Need.Pool })
        {
            if (replica.PoolPauses.Any(pause => pause.IsPaused && pause.Name == name) || MustKnowPause(node, name))
                _violation ??= $"n{node} claimed {task.Id} of {cell.Key.Workflow} at {simulator.Elapsed}, although '{name}' was paused";
        }
    }

    private bool MustKnowPause(int node, string name)
    {
        if (_resumed.Contains(name) || !_acknowledged.TryGetValue(name, out var since) || simulator.Elapsed < since + SpreadTime)
            return false;
        var key = PoolPauseTable.KeyOf(new PoolPause("default", name, IsPaused: true));
        var write = simulator.Evidence.Writes.InBucket(Buckets.System).First(one => one.Cell.Key == key);
        return write.Disks.Contains(node) || !(simulator.Evidence.WasDisrupted(write, simulator.Elapsed)
            || simulator.Evidence.Disruptions.Affected(node, write.At, simulator.Elapsed, Disruption.AnyFault));
    }
}
