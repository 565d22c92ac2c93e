using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Testing.Engine;

/// <summary>Strikes at the worst moment: when a handler has had its effect, and its result is not stored yet.</summary>
internal sealed class Faults(SwimTestOptions options, Machines machines)
{
    private const int StruckPerMille = 300;
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    // Long enough for the others to take the node for dead, and to run its task again.
    private static readonly TimeSpan CutTime = TimeSpan.FromSeconds(30);

    private readonly Prng _prng = machines.Draw("faults");
    private readonly List<string> _aimedAt = [];
    private readonly HashSet<string> _struck = [];

    public void KillAfter(string tool) => _aimedAt.Add(tool);

    /// <summary>A handler on that node has succeeded.</summary>
    public void OnSucceeded(int node, Assignment task)
    {
        if (_aimedAt.Remove(task.Tool)) machines.Restart(node, RestartAfter);
        // Only once for each task: one that loses three nodes is taken for their killer.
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
