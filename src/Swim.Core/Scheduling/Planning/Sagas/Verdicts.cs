using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Planning.Sagas;

/// <summary>
/// Decides whether each nested saga of a top-level workflow is kept or rolled back. A nested saga, or element, is an element of a loop with
/// <c>rollback: each</c> or a workflow that a method has called. Both sides of a partition may have started a child for it, and the child
/// that the top-level workflow follows decides. An instance caches what it reads, so use it for one planning pass only.
/// </summary>
internal sealed class Verdicts(ReplicaCall call, RunWriter writes, WorkflowCells root)
{
    private readonly EffectBook _book = root.Run!.Effects!;
    private Dictionary<ulong, WorkflowCells>? _followed;
    private bool _isTreeWhole = true;

    /// <summary>Returns the followed child among those in which the element had effects, or null if none of them is followed.</summary>
    public WorkflowCells? DecidingOf(Saga saga) => ChildrenOf(saga).FirstOrDefault(static child => child.IsFollowed);

    public IEnumerable<WorkflowCells> ChildrenOf(Saga saga) => saga.Children.Select(root.Relative).OfType<WorkflowCells>()
        .Where(child => child.IsElement && child.SagaId == saga.Id && child.RootId == root.Id);

    /// <summary>Stores the saga's verdict if it has changed. Returns false while the cells that it depends on haven't arrived.</summary>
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
        // The outcome that a workflow method has received is final, even if a merge later changes the child.
        _ when child.OwnStep?.State == StepState.Succeeded => SagaVerdict.Kept,
        _ when child.OwnStep?.State == StepState.Failed => SagaVerdict.Due,
        // An element that a completion rule has stopped halfway has no failure, but isn't a success either.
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

    // The retry of a workflow method reaches its children one level at a time. No compensation may start before the retry gets there.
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
