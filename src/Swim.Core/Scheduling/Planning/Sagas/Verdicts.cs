using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Planning.Sagas;

/// <summary>
/// Finds whether the elements of one top-level workflow stay or roll back. Two sides of a partition may each have a child for an element:
/// the one that the top-level workflow follows decides. Good for one look of the planner.
/// </summary>
internal sealed class Verdicts(ReplicaCall call, RunWriter writes, WorkflowCells root)
{
    private readonly EffectBook _book = root.Run!.Effects!;
    private Dictionary<ulong, WorkflowCells>? _followed;
    private bool _isTreeWhole = true;

    /// <summary>The child that decides an element, of those in which it had effects; null where none of them does.</summary>
    public WorkflowCells? DecidingOf(Saga saga) => ChildrenOf(saga).FirstOrDefault(static child => child.IsFollowed);

    public IEnumerable<WorkflowCells> ChildrenOf(Saga saga) => saga.Children.Select(root.Relative).OfType<WorkflowCells>()
        .Where(child => child.IsElement && child.SagaId == saga.Id && child.RootId == root.Id);

    /// <summary>Writes the verdict where it has changed. False while cells that it needs are on their way.</summary>
    public bool TryRenew(Saga saga)
    {
        if (saga.Id == Saga.Whole || saga.Children.Count == 0 || _book.WhyBegun(saga.Id) != StopCause.None) return true;
        var found = Find(saga);
        if ((found ?? SagaVerdict.Open) is var verdict && verdict != saga.Verdict)
            writes.Write(new CellKey(root.Id, CellKind.SagaVerdict, new Subkey(saga.Id)), SagaVerdicts.Encode(verdict));
        return found is not null;
    }

    private static SagaVerdict Of(WorkflowCells child) => child.Run!.Outcome switch
    {
        // The end that a workflow method has received stands, whatever a merge makes of the child.
        _ when child.OwnStep?.State == StepState.Succeeded => SagaVerdict.Kept,
        _ when child.OwnStep?.State == StepState.Failed => SagaVerdict.Due,
        // One that a completion rule has stopped half way has no failure, and no success either.
        WorkflowState.Succeeded when child.Run!.Rules.Elements.All.NotNeeded == 0 => SagaVerdict.Kept,
        var outcome => outcome.IsTerminal() ? SagaVerdict.Due : SagaVerdict.Open,
    };

    private SagaVerdict? Find(Saga saga)
    {
        if (DecidingOf(saga) is { } deciding) return MayBeReopened(deciding) ? null : Of(deciding);
        var hasSucceeded = saga.Verdict == SagaVerdict.Kept || ChildrenOf(saga).Any(static child => Of(child) == SagaVerdict.Kept);
        if (!root.Run!.Rules.HasMainEnded) return hasSucceeded ? SagaVerdict.Kept : SagaVerdict.Open;
        if (Followed().TryGetValue(saga.Id, out var other)) return other.IsOpen ? null : Of(other);
        return hasSucceeded ? SagaVerdict.Kept : _isTreeWhole || HasWaitedEnough() ? SagaVerdict.Due : null;
    }

    // The retry of a workflow method reaches its children one level at a time. No undo may get there first.
    private bool MayBeReopened(WorkflowCells child) => root is { Generation: > 0, Method: not null } && Of(child) == SagaVerdict.Due
        && child.AndAncestors().Any(static one => one.Method?.IsRetryPending == true || one.AwaitsReopening);

    private bool HasWaitedEnough() => _book.Changes.WaitsSinceMs is > 0 and var since && call.Now.WallMs - since >= FlowCodes.LostAfterMs;

    private Dictionary<ulong, WorkflowCells> Followed()
    {
        if (_followed is not null) return _followed;
        _followed = [];
        foreach (var cells in root.Tree())
        {
            var tasks = cells.Definition!.Tasks;
            root.Home!.Budget.Spend((long)tasks.Count * CallBudget.OfItem);
            if (cells is { IsElement: true, IsFollowed: true }) _followed[cells.SagaId] = cells;
            _isTreeWhole &= (cells == root || !cells.IsOpen)
                && tasks.All(task => cells.ChildIdOf(task.Index) is null || cells.ChildOf(task.Index) is not null);
        }

        return _followed;
    }
}
