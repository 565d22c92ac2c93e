using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.V1;

namespace Swim.Testing.Engine;

/// <summary>
/// Injects crashes and partitions into a test cluster at the worst moment: after a handler has had its effect, but before its result is
/// stored. The handler then runs again, which tests whether it is idempotent.
/// </summary>
internal sealed class FaultInjector(SwimTestOptions options, ClusterController cluster)
{
    private const int FaultsPerMille = 300;

    // After this many losses, the engine suspects a task of crashing its node. It then runs such tasks one at a time, and each further loss
    // delays them more, so a test of correct code could run out of virtual time.
    private const int InterruptionsMax = LossPolicy.DistinctLocationsMax - 1;

    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    // This is long enough for the other nodes to declare the node dead, and to run its task again.
    private static readonly TimeSpan PartitionDuration = TimeSpan.FromSeconds(30);

    private readonly Prng _prng = cluster.Draw("faults");
    private readonly List<string> _toolsToKillAfter = [];
    private readonly HashSet<string> _faultedTaskKeys = [];
    private readonly Dictionary<string, int> _interruptionsByTaskKey = [];

    public void KillAfter(string tool) => _toolsToKillAfter.Add(tool);

    /// <summary>
    /// Called when a handler has succeeded on a node. It may crash or disconnect that node, which interrupts all of its attempts.
    /// <paramref name="taskKeysOnNode"/> has their idempotency keys.
    /// </summary>
    public void OnSucceeded(int node, Assignment task, IEnumerable<string> taskKeysOnNode)
    {
        if (_toolsToKillAfter.Remove(task.Tool)) cluster.Restart(node, RestartAfter);
        else if (options.RandomFaults && _prng.Chance(FaultsPerMille) && TryReserveFault(task, [.. taskKeysOnNode]))
            InjectRandomFault(node, task);
        else return;
        cluster.Clock.OnFault();
    }

    // Each task causes at most one random fault, so the faults end when the work does.
    private bool TryReserveFault(Assignment task, HashSet<string> interrupted)
    {
        if (interrupted.Any(key => _interruptionsByTaskKey.GetValueOrDefault(key) >= InterruptionsMax)) return false;
        if (!_faultedTaskKeys.Add(task.IdempotencyKey)) return false;
        foreach (var key in interrupted) _interruptionsByTaskKey[key] = _interruptionsByTaskKey.GetValueOrDefault(key) + 1;
        return true;
    }

    private void InjectRandomFault(int node, Assignment task)
    {
        var isPartition = cluster.Nodes.Count > 1 && _prng.Chance(500);
        if (isPartition) cluster.Partition([node], PartitionDuration);
        else cluster.Restart(node, RestartAfter);
        options.OnFault?.Invoke(
            $"Node {node} was {(isPartition ? "cut off" : "killed")} just after {task.Tool} had returned, in task '{task.TaskId}'.");
    }
}
