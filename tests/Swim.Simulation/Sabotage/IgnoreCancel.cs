using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Sabotage;

/// <summary>A client cancels a running workflow, and the request is acknowledged and dropped.</summary>
internal sealed class IgnoreCancel(Simulator cluster) : Saboteur(cluster)
{
    public override void Arm(Caller caller) => caller.Repeat(TimeSpan.FromMilliseconds(250), () =>
    {
        var running = PlannedWorkflows().Where(one => one.Cells.Lineage is null && IsRunning(one.Cells.Id)).ToList();
        if (!MayStrike || running.Count == 0) return MayStrike;
        var (node, run) = running[caller.Prng.Next(running.Count)];
        var cancel = new CancelCommand(Caller.Namespace, run.Id);
        Cluster.World.InterceptRequest = command => command == cancel ? new CancelAccepted(WorkflowState.Cancelling) : null;
        Strike($"the workflow '{run.Definition!.Name}'", $"{run.Id}");
        node.Ask(cancel, static _ => { });
        return false;
    });
}
