using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Testing.Engine;

/// <summary>
/// Injects crashes and partitions into a test cluster at the worst moment: after a handler has had its effect, but before its result is
/// stored. The handler then runs again, which tests whether it is idempotent.
/// </summary>
internal sealed class Faults(SwimTestOptions options, Machines machines)
{
    private const int StruckPerMille = 300;
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    // This is long enough for the other nodes to declare the node dead, and to run its task again.
    private static readonly TimeSpan CutTime = TimeSpan.FromSeconds(30);

    private readonly Prng _prng = machines.Draw("faults");
    private readonly List<string> _aimedAt = [];
    private readonly HashSet<string> _struck = [];

    public void KillAfter(string tool) => _aimedAt.Add(tool);

    /// <summary>Called when a handler has succeeded on a node. It may crash or disconnect that node.</summary>
    public void OnSucceeded(int node, Assignment task)
    {
        if (_aimedAt.Remove(task.Tool)) machines.Restart(node, RestartAfter);
        // Each task gets at most one random fault, because a task that loses three nodes is blamed for crashing them.
        else if (options.RandomFaults && _prng.Chance(StruckPerMille) && _struck.Add(task.IdempotencyKey)) Strike(node, task);
        else return;
        machines.Pace.OnFault();
    }

    private void Strike(int node, Assignment task)
    {
        var cuts = machines.Nodes.Count > 1 && _prng.Chance(500);
        if (cuts) machines.Cut([node], CutTime);
        else machines.Restart(node, RestartAfter);
        options.OnFault?.Invoke(
            $"Node {node} was {(cuts ? "cut off" : "killed")} just after {task.Tool} had returned, in task '{task.TaskId}'.");
    }
}
