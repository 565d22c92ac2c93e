using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides whether each nested saga of a top-level workflow is kept or rolled back. A saga is a set of effects, such as charging a card,
/// that are compensated together. A nested saga, or element, is an element of a loop with <c>rollback: each</c> or a workflow that a method
/// has called. An instance caches what it reads, so use it for one planning pass only.
/// </summary>
/// <remarks>
/// The verdict comes from the first of these that exists:
/// <list type="number">
/// <item>For the losers of a race, the race's winners.</item>
/// <item>For the saga of a request to a workflow method, the journal of the run that received the request.</item>
/// <item>The element's child workflow. Its effects are kept if it succeeds, and rolled back if it finishes in any other way. Both sides of
/// a network partition may have started a child for the same element. After the merge, the top-level workflow takes its result from only
/// one of them, the <em>current</em> child, which decides for the effects of both. The others are <em>displaced</em>.</item>
/// <item>If only displaced children had effects, the rules in <c>ResolveDisplaced</c>.</item>
/// </list>
/// </remarks>
internal sealed class SagaVerdictResolver(TurnContext turn, RunWriter writes, WorkflowCells root)
{
    private readonly EffectTracker _effects = root.Run!.Effects!;

    // Null until it is first needed.
    private CurrentTree? _tree;

    private enum Resolution
    {
        /// <summary>The saga is still running. It is resolved again when it finishes.</summary>
        Running,

        /// <summary>
        /// The saga may have finished, but this node lacks cells, or a retry is on its way. No event is certain to follow, so the planner
        /// must poll.
        /// </summary>
        Unknown,

        /// <summary>The saga's effects are kept.</summary>
        Keep,

        /// <summary>The saga's effects are rolled back.</summary>
        RollBack,
    }

    public RaceResolver Races => field ??= new RaceResolver(root);

    public SplitBranches Branches => field ??= new SplitBranches(root);

    /// <summary>Returns the element's current child, or null if only displaced children had effects.</summary>
    public WorkflowCells? DecidingChildOf(Saga saga) => ChildrenOf(saga).FirstOrDefault(static child => child.IsInCurrentTree);

    /// <summary>Returns the children in which the element had effects, both current and displaced.</summary>
    public IEnumerable<WorkflowCells> ChildrenOf(Saga saga) => saga.Children.Select(root.FindRelative).OfType<WorkflowCells>()
        .Where(child => child.IsSagaElement && child.SagaId == saga.Id && child.RootId == root.Id);

    /// <summary>If the saga belongs to a request, returns the workflow method's run that has received the request.</summary>
    public WorkflowCells? ReceiverOf(Saga saga) =>
        saga.Children.Select(root.FindRelative).FirstOrDefault(run => run is { Method: not null } && run.SagaId != saga.Id);

    /// <summary>Stores the saga's verdict if it has changed. Returns false if the verdict can't be determined yet.</summary>
    public bool TryUpdate(Saga saga)
    {
        // Only a nested saga with effects has a verdict, and that is final once its rollback has begun.
        if (saga.Id == Saga.Whole || !saga.Effects.Any() || _effects.RollbackCauseOf(saga.Id) != StopCause.None) return true;
        var resolution = Resolve(saga);
        var verdict = resolution switch
        {
            Resolution.Keep => SagaVerdict.Kept,
            Resolution.RollBack => SagaVerdict.Due,
            // `Unknown` withdraws an earlier verdict too, so that no compensation starts on outdated facts.
            _ => SagaVerdict.Open,
        };
        if (verdict != saga.Decision)
            writes.Write(new CellKey(root.Id, CellKind.SagaVerdict, new Subkey(saga.Id)), SagaVerdictCodec.Encode(verdict));
        return resolution != Resolution.Unknown;
    }

    private static Resolution ResolveByOutcome(WorkflowCells child) => child.Run!.Outcome switch
    {
        // The outcome that a workflow method has received is final, even if a merge later changes the child.
        _ when child.ParentStep?.State == StepState.Succeeded => Resolution.Keep,
        _ when child.ParentStep?.State == StepState.Failed => Resolution.RollBack,
        // An element that a completion rule has stopped halfway has no failure, but isn't a success either.
        WorkflowState.Succeeded when child.Run!.Rules.Elements.All.NotNeeded == 0 || child.IsSuccessConfirmed => Resolution.Keep,
        var outcome => outcome.IsTerminal() ? Resolution.RollBack : Resolution.Running,
    };

    private Resolution Resolve(Saga saga)
    {
        if (saga.IsOfLosers) return ResolveLosers(saga.Effects.First());
        if (ReceiverOf(saga) is { } receiver) return ResolveRequest(receiver, saga.Id);
        return DecidingChildOf(saga) is { } current ? ResolveCurrent(current) : ResolveDisplaced(saga);
    }

    // A merge can show that the element has won on the other side of a partition. It then shares the outcome of the saga that it came from.
    private Resolution ResolveLosers(Effect moved)
    {
        if (root.FindRelative(moved.Source!.Workflow) is not { } cells) return HasWaitedEnough() ? Resolution.RollBack : Resolution.Unknown;
        if (_effects.Find(cells.SagaId) is not { } origin) return Resolution.Keep;
        var hasLost = Races.FindLostElement(origin.Find(moved.Id.Key) ?? moved) is not null;
        return hasLost || _effects.IsDue(origin) ? Resolution.RollBack : Resolution.Keep;
    }

    private Resolution ResolveRequest(WorkflowCells receiver, ulong saga)
    {
        var journal = receiver.Method!.Journal;
        if (journal.IsBehind) return Resolution.Unknown;

        // The request had effects, but the journal doesn't know it. If the journal is complete, the entry that received the request was
        // replaced by another planner's entry, and the request never gets a reply.
        if (journal.FindScope(saga) is not { } scope) return journal.FinalCommand is null ? Resolution.Unknown : Resolution.RollBack;
        var isAnswered = scope.Wait.ReplyEntry != 0;
        if (!isAnswered && AwaitsRetry(receiver)) return Resolution.Unknown;
        return scope.VerdictIn(receiver) switch
        {
            SagaVerdict.Kept => Resolution.Keep,
            SagaVerdict.Due => Resolution.RollBack,
            _ => Resolution.Running,
        };
    }

    private Resolution ResolveCurrent(WorkflowCells child)
    {
        var resolution = ResolveByOutcome(child);
        return resolution == Resolution.RollBack && AwaitsRetry(child) ? Resolution.Unknown : resolution;
    }

    // The element may also have a current child without effects. Once the main tasks have finished, that child decides. Until then, or if
    // there is no such child, the success of any displaced child keeps the effects.
    private Resolution ResolveDisplaced(Saga saga)
    {
        var hasSucceeded =
            saga.Decision == SagaVerdict.Kept || ChildrenOf(saga).Any(static child => ResolveByOutcome(child) == Resolution.Keep);
        if (!root.Run!.Rules.HasMainEnded) return hasSucceeded ? Resolution.Keep : Resolution.Running;
        _tree ??= ScanTree();
        if (_tree.ChildBySaga.TryGetValue(saga.Id, out var current)) return current.IsOpen ? Resolution.Unknown : ResolveByOutcome(current);
        if (hasSucceeded) return Resolution.Keep;

        // The current child may be among those that haven't arrived, and a rollback can't be taken back.
        return _tree.IsComplete || HasWaitedEnough() ? Resolution.RollBack : Resolution.Unknown;
    }

    // The retry of a workflow method reaches its children one level at a time. No compensation may start before the retry gets there.
    private bool AwaitsRetry(WorkflowCells child) => root is { Generation: > 0, Method: not null }
        && child.SelfAndAncestors().Any(static ancestor => ancestor.Method?.IsRetryPending == true || ancestor.AwaitsReopening);

    private bool HasWaitedEnough() =>
        _effects.Changes.WaitingSinceMs is > 0 and var since && turn.Now.WallMs - since >= FlowCodes.LostAfterMs;

    private CurrentTree ScanTree()
    {
        var (childBySaga, isComplete) = (new Dictionary<ulong, WorkflowCells>(), true);
        foreach (var cells in root.Tree())
        {
            var tasks = cells.Definition!.Tasks;
            root.OwningBucket!.Budget.Spend((long)tasks.Count * TurnBudget.ItemCost);
            if (cells is { IsSagaElement: true, IsInCurrentTree: true }) childBySaga[cells.SagaId] = cells;
            isComplete &= (cells == root || !cells.IsOpen)
                && tasks.All(task => cells.ChildIdOf(task.Index) is null || cells.ChildOf(task.Index) is not null);
        }

        return new CurrentTree(childBySaga, isComplete);
    }

    // The current child of each nested saga. `IsComplete` is true if every child in the tree has arrived and finished.
    private sealed record CurrentTree(Dictionary<ulong, WorkflowCells> ChildBySaga, bool IsComplete);
}
