using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds waits in a valid workflow that probably won't behave as the author intended, so that validation can warn about them.
/// </summary>
internal static class WaitWarnings
{
    // Each pass tracks 64 events, one for each bit of a mask. The number of passes is limited, so that the work is linear in the size of
    // the document.
    private const int EventsPerPass = 64;
    private const int PassesMax = 8;

    /// <summary>
    /// Warns about consecutive waits for the same event. An event is stored and completes every wait for its name, so the second wait would
    /// finish immediately.
    /// </summary>
    public static IEnumerable<string> FindRepeatedEvents(WorkflowDefinition definition)
    {
        var waits = WaitsIn(definition, definition, isSequential: false).ToList();
        var repeated = waits.CountBy(static wait => wait.Event).Where(static group => group.Value > 1).Select(static group => group.Key);
        var inLoops = waits.Where(static wait => wait.IsSequential).Select(static wait =>
            $"Task '{wait.Task.Id}': one event '{EventNameText(wait.Task)}' meets this wait in every element, so only the first element waits. "
            + "Put $INDEX or $ITEM into its name.");
        return repeated.Chunk(EventsPerPass).Take(PassesMax).SelectMany(events => new RepeatFinder(events).FindRepeats(definition))
            .Select(static task => $"Task '{task.Id}': the event '{EventNameText(task)}' that meets an earlier wait meets this one too, at once. "
                + "Give each wait an event of its own.")
            .Concat(inLoops);
    }

    /// <summary>
    /// Warns about wait arguments that will be invalid with this input. Otherwise the error would appear only when the wait starts, which
    /// may be days after the submission.
    /// </summary>
    public static IEnumerable<string> FindInvalidArguments(WorkflowDefinition definition, ReadOnlyMemory<byte> input) =>
        input.IsEmpty ? [] : new WaitInputValidator(definition).Validate(input);

    private static string EventNameText(TaskDefinition wait) =>
        DocumentPath.Shorten(ValueTemplate.ToShown(ValueTemplate.TextOf(wait.Arguments["event"])));

    // Returns all waits for events. IsSequential is true for a wait that uses the same event in every element of a loop that runs one
    // element at a time.
    private static IEnumerable<(TaskDefinition Task, EventName Event, bool IsSequential)> WaitsIn(
        WorkflowDefinition definition, WorkflowDefinition scope, bool isSequential)
    {
        foreach (var task in definition.Tasks)
        {
            if (EventOf(task, scope) is { } name)
                yield return (task, name, isSequential && task.Flow.Until is null && IsSameInEveryElement(task, scope));
            if (task.Flow.Body is not { } body) continue;
            var runsOneAtATime = body is { Group.IsRepeated: true, MaxConcurrency: 1 };
            foreach (var wait in WaitsIn(body, ScopeOf(body, scope), isSequential || runsOneAtATime)) yield return wait;
        }
    }

    // A document that is run as a child has its own input, which may be the loop's element.
    private static bool IsSameInEveryElement(TaskDefinition wait, WorkflowDefinition scope) =>
        ValueTemplate.ReferencesIn(wait.Arguments["event"]).All(reference => reference.IsInput && scope.Group?.Kind != GroupKind.Run);

    /// <summary>
    /// Returns the definition that determines what references in the body mean. Loops and child documents start a new scope.
    /// </summary>
    private static WorkflowDefinition ScopeOf(WorkflowDefinition body, WorkflowDefinition outerScope) =>
        body.Group is { IsRepeated: true } or { Kind: GroupKind.Run } ? body : outerScope;

    private static EventName? EventOf(TaskDefinition task, WorkflowDefinition scope)
    {
        if (task.Tool != ControlTools.Wait || task.Arguments["event"] is not { } written) return null;
        var text = ValueTemplate.TextOf(written);
        return new EventName(text, ValueTemplate.IsIn(text) ? scope.Tasks : null);
    }

    // Two names with references are the same event only within one scope. The scope's list of tasks identifies it, by reference equality.
    private readonly record struct EventName(string Text, object? Scope);

    /// <summary>
    /// Walks the task graph in execution order, and tracks up to 64 events in a bit mask to find the waits whose event has already arrived.
    /// </summary>
    private sealed class RepeatFinder(EventName[] events)
    {
        private readonly Dictionary<EventName, ulong> _bitByEvent =
            events.Index().ToDictionary(static entry => entry.Item, static entry => 1UL << entry.Index);
        private readonly List<TaskDefinition> _repeats = [];

        public List<TaskDefinition> FindRepeats(WorkflowDefinition definition)
        {
            Walk(definition, definition, 0);
            return _repeats;
        }

        // Takes the mask of events that have completed a wait before the definition starts, and returns the mask at its end.
        private ulong Walk(WorkflowDefinition definition, WorkflowDefinition scope, ulong atStart)
        {
            var (before, after) = (new ulong[definition.Tasks.Count], new ulong[definition.Tasks.Count]);
            var isSequential = definition.Group is { IsSequential: true };
            var order = isSequential ? definition.Tasks : definition.TopologicalOrder.Select(index => definition.Tasks[index]);
            var (arrivedSoFar, section) = (atStart, Section.Tasks);
            foreach (var task in order.OrderBy(static task => task.Flow.Section))
            {
                if (task.Flow.Section != section) (atStart, section) = (arrivedSoFar, task.Flow.Section);
                // It isn't a mistake to wait for the same event again after the first wait has failed.
                var inherited = task.Flow.Rule == StartRule.AnyFailed ? before : after;
                before[task.Index] =
                    task.DependsOn.Aggregate(isSequential ? arrivedSoFar : atStart, (arrived, other) => arrived | inherited[other]);
                after[task.Index] = Visit(task, scope, before[task.Index]);
                arrivedSoFar |= after[task.Index];
            }

            return arrivedSoFar;
        }

        private ulong Visit(TaskDefinition task, WorkflowDefinition scope, ulong arrived)
        {
            if (task.Flow.Body is { } body) return Walk(body, ScopeOf(body, scope), arrived);
            var eventBit = EventOf(task, scope) is { } name ? _bitByEvent.GetValueOrDefault(name) : 0;
            // A wait with 'until' has its own condition for the event that it accepts.
            if ((arrived & eventBit) != 0 && task.Flow.Until is null) _repeats.Add(task);
            return arrived | eventBit;
        }
    }
}
