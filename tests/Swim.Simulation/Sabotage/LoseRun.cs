using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Sabotage;

/// <summary>A planner deletes an acknowledged, unfinished workflow and its children, as a faulty garbage collector would.</summary>
internal sealed class LoseRun(Simulator cluster) : Saboteur(cluster), IObserver
{
    private readonly HashSet<WorkflowId> _acknowledged = [];

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
        if (command is SubmitCommand && reply is Submitted submitted) _acknowledged.Add(submitted.Id);
    }

    public override void Arm(Caller caller) => caller.Repeat(TimeSpan.FromMilliseconds(250), () =>
    {
        var open = PlannedWorkflows().Where(one => _acknowledged.Contains(one.Cells.Id) && one.Cells.IsOpen).ToList();
        if (!MayStrike || open.Count == 0) return MayStrike;
        var (node, run) = open[caller.Prng.Next(open.Count)];
        Strike($"the workflow '{run.Definition!.Name}'", $"{run.Id}");
        WriteAs(node, [.. run.Tree().Select(TombstoneOf)]);
        return false;
    });

    private static (CellKey, byte[]) TombstoneOf(WorkflowCells cells) => (
        new CellKey(cells.Id, CellKind.Tombstone, default),
        CellPayloads.Encode(new TombstoneValue(cells.Created, WorkflowState.Succeeded)));
}
