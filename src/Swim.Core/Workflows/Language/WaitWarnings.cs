using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>Finds waits that will not wait as their author means.</summary>
internal static class WaitWarnings
{
    // A pass follows one event for each bit of a number. With a bound on the passes, the work stays linear in the document.
    private const int EventsOfPass = 64;
    private const int PassesMax = 8;

    /// <summary>An event is kept and meets every wait of its name. So the second of two waits in a row asks nobody.</summary>
    public static IEnumerable<string> InARow(WorkflowDefinition definition)
    {
        var waits = WaitsIn(definition, definition, isInTurn: false).ToList();
        var repeated = waits.CountBy(static wait => wait.Event).Where(static same => same.Value > 1).Select(static same => same.Key);
        var inLoops = waits.Where(static wait => wait.IsInTurn).Select(static wait =>
            $"Task '{wait.Task.Id}': one event '{Shown(wait.Task)}' meets this wait in every element, so only the first element waits. "
            + "Put $INDEX or $ITEM into its name.");
        return repeated.Chunk(EventsOfPass).Take(PassesMax).SelectMany(events => new Pass(events).Followers(definition))
            .Select(static task => $"Task '{task.Id}': the event '{Shown(task)}' that meets an earlier wait meets this one too, at once. "
                + "Give each wait an event of its own.")
            .Concat(inLoops);
    }

    /// <summary>The values of a wait are checked when it begins, which may be days after the input was accepted.</summary>
    public static IEnumerable<string> OfInput(WorkflowDefinition definition, ReadOnlyMemory<byte> input) =>
        input.IsEmpty ? [] : new WaitInputs(definition).FaultsWith(input);

    private static string Shown(TaskDefinition wait) =>
        DocumentPath.Shorten(ValueTemplate.ToShown(ValueTemplate.TextOf(wait.Arguments["event"])));

    private static IEnumerable<(TaskDefinition Task, EventName Event, bool IsInTurn)> WaitsIn(
        WorkflowDefinition definition, WorkflowDefinition scope, bool isInTurn)
    {
        foreach (var task in definition.Tasks)
        {
            if (EventOf(task, scope) is { } name)
                yield return (task, name, isInTurn && task.Flow.Until is null && IsAlikeInLoop(task, scope));
            if (task.Flow.Body is not { } body) continue;
            var takesTurns = body is { Group.IsRepeated: true, MaxConcurrency: 1 };
            foreach (var wait in WaitsIn(body, ScopeOf(body, scope), isInTurn || takesTurns)) yield return wait;
        }
    }

    // A document that is run has an input of its own, which may be the element.
    private static bool IsAlikeInLoop(TaskDefinition wait, WorkflowDefinition scope) =>
        ValueTemplate.ReferencesIn(wait.Arguments["event"]).All(reference => reference.IsInput && scope.Group?.Kind != GroupKind.Run);

    private static WorkflowDefinition ScopeOf(WorkflowDefinition body, WorkflowDefinition around) =>
        body.Group is { IsRepeated: true } or { Kind: GroupKind.Run } ? body : around;

    private static EventName? EventOf(TaskDefinition task, WorkflowDefinition scope)
    {
        if (task.Tool != ControlTools.Wait || task.Arguments["event"] is not { } written) return null;
        var text = ValueTemplate.TextOf(written);
        return new EventName(text, ValueTemplate.IsIn(text) ? scope.Tasks : null);
    }

    // A name with references is the same only where they mean the same. The list of tasks stands for that place, by its identity.
    private readonly record struct EventName(string Text, object? Scope);

    private sealed class Pass(EventName[] events)
    {
        private readonly Dictionary<EventName, ulong> _bits =
            events.Index().ToDictionary(static one => one.Item, static one => 1UL << one.Index);
        private readonly List<TaskDefinition> _followers = [];

        public List<TaskDefinition> Followers(WorkflowDefinition definition)
        {
            Walk(definition, definition, 0);
            return _followers;
        }

        // Takes the events that have met a wait before the definition begins, and gives those at its end.
        private ulong Walk(WorkflowDefinition definition, WorkflowDefinition scope, ulong atStart)
        {
            var (before, after) = (new ulong[definition.Tasks.Count], new ulong[definition.Tasks.Count]);
            var isInTurn = definition.Group is { IsSequential: true };
            var order = isInTurn ? definition.Tasks : definition.TopologicalOrder.Select(index => definition.Tasks[index]);
            var (all, section) = (atStart, Section.Tasks);
            foreach (var task in order.OrderBy(static task => task.Flow.Section))
            {
                if (task.Flow.Section != section) (atStart, section) = (all, task.Flow.Section);
                // To ask again after a wait has failed is no slip.
                var passed = task.Flow.Rule == StartRule.AnyFailed ? before : after;
                before[task.Index] = task.DependsOn.Aggregate(isInTurn ? all : atStart, (met, other) => met | passed[other]);
                after[task.Index] = Visit(task, scope, before[task.Index]);
                all |= after[task.Index];
            }

            return all;
        }

        private ulong Visit(TaskDefinition task, WorkflowDefinition scope, ulong met)
        {
            if (task.Flow.Body is { } body) return Walk(body, ScopeOf(body, scope), met);
            var own = EventOf(task, scope) is { } name ? _bits.GetValueOrDefault(name) : 0;
            // With 'until', the wait itself says which event it means.
            if ((met & own) != 0 && task.Flow.Until is null) _followers.Add(task);
            return met | own;
        }
    }
}
