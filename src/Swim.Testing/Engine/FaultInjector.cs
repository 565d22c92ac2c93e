using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Testing.Engine;

/// <summary>
/// Injects crashes and partitions into a test cluster at the worst moment: after a handler has had its effect, but before its result is
/// stored. The handler then runs again, which tests whether it is idempotent.
/// </summary>
internal sealed class FaultInjector(SwimTestOptions options, ClusterController cluster)
{
    private const int FaultsPerMille = 300;
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    // This is long enough for the other nodes to declare the node dead, and to run its task again.
    private static readonly TimeSpan PartitionDuration = TimeSpan.FromSeconds(30);

    private readonly Prng _prng = cluster.Draw("faults");
    private readonly List<string> _toolsToKillAfter = [];
    private readonly HashSet<string> _faultedTaskKeys = [];

    public void KillAfter(string tool) => _toolsToKillAfter.Add(tool);

    /// <summary>Called when a handler has succeeded on a node. It may crash or disconnect that node.</summary>
    public void OnSucceeded(int node, Assignment task)
    {
        if (_toolsToKillAfter.Remove(task.Tool)) cluster.Restart(node, RestartAfter);
        // Each task gets at most one random fault, because a task that loses three nodes is blamed for crashing them.
        else if (options.RandomFaults && _prng.Chance(FaultsPerMille) && _faultedTaskKeys.Add(task.IdempotencyKey))
            InjectRandomFault(node, task);
        else return;
        cluster.Clock.OnFault();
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
