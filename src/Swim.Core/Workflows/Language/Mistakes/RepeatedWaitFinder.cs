namespace Swim.Core.Workflows;

/// <summary>
/// Finds different waits that one signal would complete by mistake: consecutive waits for any event, and parallel waits for an approval.
/// It walks the task graph in execution order, and tracks the events in bit masks.
/// </summary>
internal sealed class RepeatedWaitFinder
{
    // Each pass tracks 64 events, one for each bit of a mask. The limits keep the work linear in the size of the document.
    private const int EventsPerPass = 64;
    private const int PassesMax = 8;
    private const int RivalsMax = 64;
    private const int ConditionsMax = 64;

    private readonly Dictionary<EventName, (ulong Bit, List<Wait> Waits)> _byEvent;
    private readonly List<string> _mistakes = [];

    private RepeatedWaitFinder(EventName[] events) =>
        _byEvent = events.Index().ToDictionary(static entry => entry.Item, static entry => (1UL << entry.Index, new List<Wait>()));

    public static IEnumerable<string> Find(WorkflowDefinition definition) => EventsIn(definition, definition).CountBy(static name => name)
        .Where(static count => count.Value > 1).Select(static count => count.Key).Chunk(EventsPerPass).Take(PassesMax).SelectMany(events =>
        {
            var finder = new RepeatedWaitFinder(events);
            finder.Walk(definition, definition, default, []);
            return finder._mistakes;
        });

    private static IEnumerable<EventName> EventsIn(WorkflowDefinition definition, WorkflowDefinition scope) =>
        definition.Tasks.SelectMany(task =>
            task.Flow.Body is { } body ? EventsIn(body, ScopeOf(body, scope)) : EventOf(task, scope) is { } name ? [name] : []);

    // Returns the definition that determines what references in the body mean. Loops and child documents start a new scope.
    private static WorkflowDefinition ScopeOf(WorkflowDefinition body, WorkflowDefinition outerScope) =>
        body.Group is { IsRepeated: true } or { Kind: GroupKind.Run } ? body : outerScope;

    private static EventName? EventOf(TaskDefinition task, WorkflowDefinition scope) =>
        WaitTerms.EventOf(task) is { } text ? new EventName(text, ValueTemplate.IsIn(text) ? scope.Tasks : null) : null;

    // Returns the IDs of the dependencies that the task's condition requires not to have succeeded.
    private static HashSet<string> UnsuccessfulFor(TaskDefinition task) => task.Flow.When is { } condition
        ? [.. new ExpressionLinter(condition).StateTests().Where(static test => test.IsEqual != (test.State == "SUCCEEDED"))
            .Select(static test => test.Task)]
        : [];

    // A task is skipped along with its dependencies, so their conditions apply to it too.
    private static TaskCondition[] ConditionsOf(TaskDefinition task, object scope, TaskCondition[] outer, TaskCondition[][] byTask)
    {
        var required = task.Flow.Rule == StartRule.AllSucceeded ? task.DependsOn.Except(task.Flow.Watched) : [];
        var inherited = required.Select(other => byTask[other]).DefaultIfEmpty(outer).Distinct().ToList();
        if (task.Flow.When is null && inherited is [var only]) return only;
        var own = task.Flow.When is null ? [] : TaskCondition.Of(task.Flow.When, scope);
        return [.. own.Concat(inherited.SelectMany(static conditions => conditions)).Distinct().Take(ConditionsMax)];
    }

    // Takes the events of the waits that come before the definition, and returns those at its end.
    private Events Walk(WorkflowDefinition definition, WorkflowDefinition scope, Events atStart, TaskCondition[] outerConditions)
    {
        var count = definition.Tasks.Count;
        var (before, after, conditions) = (new Events[count], new Events[count], new TaskCondition[count][]);
        var isSequential = definition.Group is { IsSequential: true };
        var order = isSequential ? definition.Tasks : definition.TopologicalOrder.Select(index => definition.Tasks[index]);
        var (soFar, section) = (atStart, Section.Tasks);
        foreach (var task in order.OrderBy(static task => task.Flow.Section))
        {
            if (task.Flow.Section != section) (atStart, section) = (soFar, task.Flow.Section);
            var unsuccessful = UnsuccessfulFor(task);

            // It isn't a mistake to wait for the same event again after the first wait has failed.
            before[task.Index] = task.DependsOn.Aggregate(isSequential ? soFar : atStart, (events, other) => events.Union(
                task.Flow.Rule == StartRule.AnyFailed || unsuccessful.Contains(definition.Tasks[other].Id)
                    ? after[other] with { Arrived = before[other].Arrived }
                    : after[other]));
            conditions[task.Index] = ConditionsOf(task, scope.Tasks, outerConditions, conditions);
            after[task.Index] = task.Flow.Body is { } body
                ? Walk(body, ScopeOf(body, scope), before[task.Index], conditions[task.Index])
                : Visit(new Wait(task, conditions[task.Index]), scope, before[task.Index]);
            soFar = soFar.Union(after[task.Index]);
        }

        return soFar;
    }

    private Events Visit(Wait wait, WorkflowDefinition scope, Events earlier)
    {
        if (EventOf(wait.Task, scope) is not { } name || !_byEvent.TryGetValue(name, out var tracked)) return earlier;
        var (isConsecutive, isParallel) = ((earlier.Arrived & tracked.Bit) != 0, (earlier.Awaited & tracked.Bit) == 0);
        var rival = tracked.Waits.Find(other =>
            (WaitTerms.IsApproval(wait.Task, name.Text) || WaitTerms.IsApproval(other.Task, name.Text)
                ? (isConsecutive || isParallel) && !wait.SelectsOtherPayloadThan(other)
                : isConsecutive && WaitTerms.FilterOf(wait.Task) is null)
            && !wait.IsAlternativeTo(other));
        if (rival is not null)
        {
            var text = WorkflowMistakes.EventTextOf(wait.Task);
            _mistakes.Add($"Task '{wait.Task.Id}': one signal '{text}' would complete both this wait and '{rival.Task.Id}'. "
                + $"Give each wait its own event, such as '{text}-2'.");
        }

        if (tracked.Waits.Count < RivalsMax) tracked.Waits.Add(wait);
        return earlier.Union(new Events(tracked.Bit, tracked.Bit));
    }

    // Two names with references are the same event only within one scope. The scope's list of tasks identifies it, by reference equality.
    private readonly record struct EventName(string Text, object? Scope);

    // `Awaited` has the events of all earlier waits, and `Arrived` has those whose wait may have succeeded.
    private readonly record struct Events(ulong Awaited, ulong Arrived)
    {
        public Events Union(Events other) => new(Awaited | other.Awaited, Arrived | other.Arrived);
    }

    private sealed record Wait(TaskDefinition Task, TaskCondition[] Conditions)
    {
        public bool IsAlternativeTo(Wait other) => Conditions.Any(condition => other.Conditions.Any(condition.Excludes));

        public bool SelectsOtherPayloadThan(Wait other) =>
            WaitTerms.FilterOf(Task) is { } filter && WaitTerms.FilterOf(other.Task) is { } otherFilter && filter != otherFilter;
    }
}
