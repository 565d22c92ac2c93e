using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the waits that have the same event in several elements of a loop, so that one signal would complete them all. That is a valid way
/// to start elements together, but a mistake for an approval, or if the elements run one at a time.
/// </summary>
internal static class LoopedWaitFinder
{
    public static IEnumerable<string> Find(WorkflowDefinition definition) => Find(new Frame(definition));

    private static IEnumerable<string> Find(Frame frame) => frame.Body.Tasks.SelectMany(task =>
        task.Flow.Body is { } body ? Find(frame.Enter(task, body)) : Check(frame, task) is { } mistake ? [mistake] : []);

    private static string? Check(Frame frame, TaskDefinition wait)
    {
        if (frame.Loops == 0 || WaitTerms.EventOf(wait) is not { } name) return null;
        // With 'until', each element can also pick its own event by the payload.
        var filter = wait.Flow.Until is { } until ? Expression.Parse(until, out _)?.Variables.Where(read => read.Task != wait.Id) : null;
        var shared = frame.Loops & ~frame.LoopsBehind(wait.Arguments["event"]) & ~frame.LoopsBehind(filter ?? []);
        var isApproval = WaitTerms.IsApproval(wait, name);
        if (shared == 0 || !(isApproval || ((shared & frame.SequentialLoops) != 0 && WaitTerms.FilterOf(wait) is null))) return null;
        var remedy = (shared & frame.Index) != 0
            ? $"Give each element its own event, such as '{WorkflowMistakes.EventTextOf(wait)}-$INDEX', or wait once before the loop."
            : "Give each element its own event, with a name that also differs between the elements of the outer loop.";
        return $"Task '{wait.Id}': one signal '{WorkflowMistakes.EventTextOf(wait)}' would "
            + $"{(isApproval ? "answer this approval" : "complete this wait")} in every element of the loop. {remedy}";
    }

    /// <summary>
    /// A body, with what is known about the loops around it. Each mask has one bit for each enclosing loop. The masks of the variables say
    /// with which loops a variable's value can change.
    /// </summary>
    private sealed record Frame(WorkflowDefinition Body)
    {
        public ulong Loops { get; private init; }

        public ulong SequentialLoops { get; private init; }

        public ulong Index { get; private init; }

        private ulong Item { get; init; }

        private ulong Input { get; init; }

        private Frame? Outer { get; init; }

        public Frame Enter(TaskDefinition task, WorkflowDefinition body)
        {
            var inner = this with { Body = body, Outer = this };
            if (body.Group!.Kind == GroupKind.Run) return inner with { Input = LoopsBehind(task.Arguments) };
            if (!body.Group.IsRepeated) return inner;
            var items = task.Arguments["foreach"] as JsonArray;
            var loop = items is { Count: <= 1 } ? 0 : Loops + 1;
            inner = inner with { Loops = Loops | loop, SequentialLoops = SequentialLoops | (body.MaxConcurrency == 1 ? loop : 0) };
            var hasEqualItems = items?.DistinctBy(ValueTemplate.TextOf).Count() < items?.Count;
            return body.Group.Kind == GroupKind.Each
                ? inner with { Index = loop, Item = (hasEqualItems ? 0 : loop) | LoopsBehind(task.Arguments) }
                : inner;
        }

        public ulong LoopsBehind(JsonNode? value) => LoopsBehind(ValueTemplate.ReferencesIn(value).SelectMany(Variables.ReadBy));

        public ulong LoopsBehind(IEnumerable<ExpressionVariable> variables) =>
            variables.Aggregate(0UL, (loops, variable) => loops | LoopsBehind(variable));

        private ulong LoopsBehind(ExpressionVariable variable) => variable switch
        {
            { Name: Variables.Index } => Index,
            { Name: Variables.Item } => Item,
            { Name: Variables.Input } => Input,
            { Task: { } task } => LoopsAround(task),
            _ => 0,
        };

        private ulong LoopsAround(string task) => (Body.Find(task) ?? Body.StageOf(task)) is null ? Outer?.LoopsAround(task) ?? 0 : Loops;
    }
}
