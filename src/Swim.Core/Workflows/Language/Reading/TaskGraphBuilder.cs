namespace Swim.Core.Workflows;

/// <summary>
/// Builds a <c>WorkflowDefinition</c> from the task drafts of one document or child workflow. It resolves their dependencies, and reports
/// cycles and other problems that would keep a task from ever starting. Dependencies on unknown tasks go to <c>outerDependencies</c>, if
/// that is set.
/// </summary>
internal sealed class TaskGraphBuilder(ReadingContext context, List<TaskDraft> drafts, List<TaskDependency>? outerDependencies)
{
    private const int CycleShownMax = 16;

    private readonly TaskLinker _linker = new(context, drafts, outerDependencies);

    public static void ReportTooManyTasks(ReadingContext context, LocatedNode location, int count) => context.Report(
        DocumentErrorCode.ResourceExhausted, location,
        $"The workflow has {count} tasks; the limit is {WorkflowLimits.TasksMax}. Split it.");

    /// <summary>
    /// Builds the definition, or returns null if errors or a cycle leave no valid graph. <paramref name="outputDependencies"/> lists the
    /// tasks that the workflow's output refers to.
    /// </summary>
    public WorkflowDefinition? Build(List<TaskDependency> outputDependencies, TaskGroup? group)
    {
        var links = _linker.Link();
        _linker.Check(outputDependencies);
        CheckDistinctToolLimit();
        if (Order(links) is not { } order) return null;
        var tasks = drafts.Select((draft, index) => Build(draft, index, links[index])).ToList();
        foreach (var task in tasks) Check(task, group);
        var isDelayed = tasks is [{ Tool: ControlTools.Wait }, { Id: JobConventions.TaskId }];
        return new WorkflowDefinition(WorkflowDefaults.Name, tasks, order.Order, order.Layers, null)
        {
            Level = context.Format,
            Kind = (tasks.Count == 1 || isDelayed) && !tasks[^1].IsControl ? WorkflowKind.Job : WorkflowKind.Graph,
            IsDelayed = isDelayed,
        };
    }

    private TaskDefinition Build(TaskDraft draft, int index, IReadOnlyList<int> links)
    {
        var hasFlow = context.Format >= DocumentFormat.ControlFlow;
        return new TaskDefinition(index, draft.Id!, draft.Need, draft.Arguments, links, draft.Retry, draft.Timeout, draft.AtMostOnce)
        {
            StrictFencing = draft.StrictFencing,
            IsReplayed = draft.IsReplayed,
            Scheduling = draft.Scheduling,
            Compensation = draft.Compensation,
            Inputs = links.Count == 0 ? [] : [.. DependencyIndexes(draft, static dependency => dependency.IsReference).Distinct().Order()],
            Flow = hasFlow && WatchedBy(draft, links) is [_, ..] watched ? draft.Flow with { Watched = watched } : draft.Flow,
        };
    }

    // Returns the dependencies that only have to finish: those whose $STATE the task reads, and those in an earlier section that it cleans
    // up after. Tasks in 'depends_on' are excluded.
    private int[] WatchedBy(TaskDraft draft, IReadOnlyList<int> links) =>
    [
        .. DependencyIndexes(draft, static dependency => dependency.IsForState)
            .Union(links.Where(task => drafts[task].Flow.Section < draft.Flow.Section))
            .Except(DependencyIndexes(draft, static dependency => !dependency.IsReference)).Order(),
    ];

    private IEnumerable<int> DependencyIndexes(TaskDraft draft, Func<TaskDependency, bool> predicate) =>
        draft.Dependencies.Where(predicate).Select(_linker.IndexOf).OfType<int>();

    private void Check(TaskDefinition task, TaskGroup? group)
    {
        // `run_if` evaluates only the dependencies whose outcomes matter, which excludes those that only have to finish.
        var (location, counted) = (drafts[task.Index].Location, task.DependsOn.Count - task.Flow.Watched.Count);
        if (task.Inputs.Count > WorkflowLimits.InputsMax)
            context.Report(DocumentErrorCode.ResourceExhausted, location,
                $"The arguments refer to the outputs of {task.Inputs.Count} tasks; "
                + $"the limit is {WorkflowLimits.InputsMax}. Combine the outputs in intermediate tasks.");
        if (task.Flow.Rule != StartRule.AllSucceeded && counted < task.Flow.AtLeast)
            context.Invalid(
                location, $"'run_if' needs {task.Flow.AtLeast} or more dependencies in the task's own list, and there are {counted}: "
                + "add 'depends_on', or move 'run_if' to the enclosing task or stage.");
        if (task.DependsOn is [.., var last] && last > task.Index
            && (group?.IsSequential == true || drafts[last].Flow.Section > task.Flow.Section))
            context.Invalid(location, $"'{task.Id}' waits for '{drafts[last].Id}', which starts only after it: change the order.");
    }

    private void CheckDistinctToolLimit()
    {
        var distinct = drafts.DistinctBy(static draft => (draft.Need, draft.Scheduling.Placement.Prefer));
        if (context.Format == 0 || distinct.ElementAtOrDefault(WorkflowLimits.NeedsMax) is not { } firstExcess) return;
        context.Report(DocumentErrorCode.ResourceExhausted, firstExcess.Location,
            $"A workflow can use {WorkflowLimits.NeedsMax} different tools and sets of capabilities. Put what differs into arguments.");
    }

    private DependencyOrder? Order(IReadOnlyList<IReadOnlyList<int>> links)
    {
        // After errors in IDs or dependencies, the graph isn't what the author meant, so checking it would only add confusing errors.
        if (context.Errors.Count > 0) return null;
        var order = DependencyOrder.Of(links);
        if (order.Cycle.Count == 0) return order;
        var ids = order.Cycle.Take(CycleShownMax).Select(task => drafts[task].Id!).ToList();
        if (order.Cycle.Count > CycleShownMax) ids.Add($"({order.Cycle.Count - CycleShownMax} more)");
        ids.Add(drafts[order.Cycle[0]].Id!);
        var location = drafts[order.Cycle[0]].Dependencies.First(dependency => _linker.IndexOf(dependency) == order.Cycle[1]).Location;
        context.Invalid(
            location, $"These tasks depend on each other in a cycle, so none can start: {string.Join(" -> ", ids)}. Remove one of these dependencies.");
        return null;
    }
}
