using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Serves the commands that read a workflow method's run: its journal, its steps and its status. The replies contain only committed
/// decisions, so a node that is missing one rejects the command instead.
/// </summary>
internal static class JournalViews
{
    // Error: NOT_A_METHOD (workflow state). You requested a reply, a published status, steps, a journal (`Workers.GetJournal`) or a forced
    // cancellation, which only workflow methods support.
    // Remedy: Use `swim get`, or cancel without `--force`.
    public static readonly Refused NotAMethod =
        new(RefusalReason.FailedPrecondition, "NOT_A_METHOD", "This workflow is not the run of a workflow method, and so has no journal.");

    private static readonly Refused JournalIncomplete =
        new(RefusalReason.Unavailable, "INCOMPLETE", "This node has not received the whole journal yet. Try again.");

    public static Reply PageOf(WorkflowCells root, ReadJournalCommand read)
    {
        if (root.Method?.Journal is not { } journal) return NotAMethod;
        if (read.Until == 0 && journal.IsBehind) return JournalIncomplete;

        // `Until` and `After` are IDs of decisions, or 0 if they aren't set. If this node doesn't know `After`, the page starts from the
        // beginning.
        if ((read.Until == 0 ? journal.Decisions.Count : journal.PositionOf(read.Until)) is not { } end) return JournalIncomplete;
        var first = journal.PositionOf(read.After) is { } known && known <= end ? known : 0;
        var decisions = new List<Decision>();
        for (var bytes = 0; first + decisions.Count < end && bytes < JournalLimits.PageBytes;)
        {
            var entry = journal.Decisions[first + decisions.Count];
            decisions.Add(StoredDecision.Of(root, entry).Decision);
            bytes += entry.BodyBytes;
        }

        return new JournalPage(decisions, FromStart: first == 0 && read.After != 0, HasMore: first + decisions.Count < end);
    }

    public static Reply StepsOf(WorkflowCells run, ListStepsCommand list)
    {
        if (run.Method?.Journal is not { } journal) return NotAMethod;
        if (journal.IsBehind) return JournalIncomplete;
        var reader = new StepRowReader(run, list.WithWholeValues);
        var rows = new List<StepRow>();
        var failedCount = journal.Steps.Count(static step => step.IsShownAsFailed);
        var page = new StepPage(rows, Next: 0, journal.Steps.Count, journal.OpenCount, failedCount);
        foreach (var step in journal.Steps.Skip(list.From - 1).Where(IsListed))
        {
            if (rows.Count == list.Limit || reader.IsFull) return page with { Next = step.Number };
            rows.Add(reader.Read(step));
        }

        return page;

        bool IsListed(Step step) =>
            !(list.Open || list.Failed) || (list.Open && step.State == StepState.Open) || (list.Failed && step.IsShownAsFailed);
    }

    public static Reply StatusOf(WorkflowCells root, RunStatusCommand _)
    {
        if (root.Method is not { Journal: var journal, BlockReason: var block }) return NotAMethod;
        if (journal.IsBehind || root.PublishedStatus is not { } status) return JournalIncomplete;
        var events = journal.Inbox.Unreceived.Take(RunStatus.ListedMax).Select(static cell => CellPayloads.Read(cell, EventValue.Read));
        return new RunStatus(
            status,
            journal.Steps.Count,
            [.. journal.OpenSteps.Take(RunStatus.ListedMax).Select(static step => step.View)],
            journal.OpenCount,
            [.. events.Select(static sent => (sent.Name, sent.Id))],
            journal.Inbox.UnreceivedCount,
            [.. StrayEffectsOf(root).Select(static stray => stray.Through.View).Distinct().Take(RunStatus.ListedMax)],
            block?.Code ?? "",
            block?.Message ?? "")
        {
            DiscardedEvents = [.. journal.Inbox.Discarded.TakeLast(RunStatus.ListedMax)],
        };
    }

    /// <summary>
    /// Returns the stray effects of a finished run and its child methods. A stray effect comes from a step with a compensation that
    /// succeeded after its method had stopped waiting for it, and that <c>LoserCompensator</c> hasn't compensated.
    /// </summary>
    /// <remarks><c>Step</c> belongs to <c>Run</c>. <c>Through</c> is the step of <paramref name="root"/> that led to that run.</remarks>
    public static IEnumerable<(WorkflowCells Run, Step Step, Step Through, Effect Effect)> StrayEffectsOf(WorkflowCells root) =>
        KeptEffectsOf(
            root,
            static counts => counts.Pending > 0,
            static step => step.IsAbandoned || step.MayBeUnused,
            static effect => effect is { HasSucceeded: true, Status: EffectStanding.Owed });

    /// <summary>
    /// Returns the effects of the steps that never answered, in a finished run and its child methods. Such a step was stopped, has timed
    /// out or was lost, so its effect may have happened. A run that has started below level 7 reports none.
    /// </summary>
    public static IEnumerable<Effect> UnansweredStepsOf(WorkflowCells root) =>
        from found in KeptEffectsOf(
            root,
            static counts => counts.Unknown > 0,
            static step => step is { State: StepState.Stopped } or { State: StepState.Failed, IsCutOff: true },
            static effect => effect.Status == EffectStanding.Unknown)
        where found.Run.Method!.Journal.CompensatesAbandoned
        select found.Effect;

    // Searches the run's own saga, and the sagas of requests and child methods that were kept, whose compensations therefore never run.
    // If the run didn't succeed, its rollback covers everything but the successful requests.
    private static IEnumerable<(WorkflowCells Run, Step Step, Step Through, Effect Effect)> KeptEffectsOf(
        WorkflowCells root, Func<CompensationCounts, bool> mayHave, Func<Step, bool> isStep, Func<Effect, bool> isEffect)
    {
        if (root is not { Definition.Kind: WorkflowKind.Method, Run.Outcome: var outcome, Effects: { } effects }) return [];
        if (!outcome.IsTerminal()) return [];
        return
            from saga in effects.Sagas
            where mayHave(saga.Counts) && (saga.Id == root.SagaId || (saga.Decision == SagaVerdict.Kept && !effects.IsDue(saga)))
            where outcome == WorkflowState.Succeeded || saga.Id != root.SagaId
            from run in saga.Id == root.SagaId ? [root] : saga.Children.Select(root.FindRelative).OfType<WorkflowCells>()
            where run.Method?.Journal is { } journal
                && (outcome == WorkflowState.Succeeded || (journal.CompensatesAbandoned && journal.FindScope(saga.Id) is not null))
            let through = run.SelfAndAncestors().FirstOrDefault(ancestor => ancestor.Parent == root)?.ParentStep
            where run == root || through is not null
            from found in EffectsOfSteps(run, saga, isStep, isEffect)
            select (run, found.Step, through ?? found.Step, found.Effect);
    }

    private static IEnumerable<(Step Step, Effect Effect)> EffectsOfSteps(
        WorkflowCells root, Saga saga, Func<Step, bool> isStep, Func<Effect, bool> isEffect)
    {
        var journal = root.Method!.Journal;
        var steps = (journal.FindScope(saga.Id)?.Calls.AsEnumerable() ?? journal.Steps)
            .Where(step => step.Child is not null && isStep(step))
            .ToDictionary(static step => step.Child!.Value);
        if (steps.Count == 0) yield break;
        foreach (var effect in saga.Effects.Where(isEffect))
        {
            // The effect of a step itself is found without the step's child workflow, which may arrive after the run's summary was built.
            var id = effect.Source!.Workflow;
            while (root.OwningBucket!.Find(id)?.Lineage?.Parent != root.Id && root.FindRelative(id)?.Parent is { } parent) id = parent.Id;
            if (steps.TryGetValue(id, out var step)) yield return (step, effect);
        }
    }
}
