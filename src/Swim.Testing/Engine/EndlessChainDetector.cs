using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation;
using CommandKind = Swim.V1.DecisionCommand.Types.Kind;
using InputKind = Swim.V1.DecisionInput.Types.Kind;

namespace Swim.Testing.Engine;

/// <summary>
/// Fails the test if a workflow method keeps continuing as a new run without ever waiting, because the test cluster would never become
/// idle.
/// </summary>
internal sealed class EndlessChainDetector : IObserver
{
    private const int EmptyRunsMax = 250;

    // A run is empty if it has received no signal, called nothing and waited for nothing. For each run that is empty so far, this holds the
    // number of consecutive empty runs in its chain, including the run itself.
    private readonly Dictionary<string, int> _emptyRunCountById = [];

    /// <summary>Passes a run's count on to its successor when the node stores the link between them.</summary>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Successor || cell.Key.Subkey != SuccessorLink.Next) return;
        _emptyRunCountById.Remove(cell.Key.Workflow.ToString(), out var count);
        _emptyRunCountById.TryAdd(SuccessorLink.Of(cell).Id.ToString(), count + 1);
    }

    /// <exception cref="InvalidOperationException">The decision continues a chain that has had too many empty runs in a row.</exception>
    public void OnDecided(V1.Assignment task, V1.DecisionAnswer answer)
    {
        if (task.Decide.Inputs.Any(static input => input.Kind == InputKind.Event) || answer.Commands.Any(TakesTime))
            _emptyRunCountById.Remove(task.WorkflowId);
        if (_emptyRunCountById.GetValueOrDefault(task.WorkflowId) < EmptyRunsMax) return;
        if (answer.Commands is not [.., { Kind: CommandKind.Continue } command, _]) return;
        throw new InvalidOperationException(
            $"{task.Tool} has continued as a new run {EmptyRunsMax} times in a row at {command.Source}, without waiting for a step, a "
            + "signal or a time. Check that its condition is false, and that its deadline hasn't passed, when a new run starts.");

        bool TakesTime(V1.DecisionCommand candidate) => candidate.Kind == CommandKind.Call || candidate.Send?.IsRequest == true
            || (candidate.Kind == CommandKind.Wait && (candidate.DeadlineUnixMs == 0 || candidate.DeadlineUnixMs > task.Decide.TimeUnixMs));
    }
}
