using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Simulation.Flows;

/// <summary>A place in a document that is being drawn. Draws values from the tasks and variables that are seen there.</summary>
internal sealed record FlowPlace(Prng Prng, IReadOnlyList<FlowTask> Seen)
{
    public int Depth { get; init; }

    public bool HasItem { get; init; }

    public bool HasInput { get; init; }

    /// <summary>True inside <c>on_failure</c> and <c>finally</c>, at any depth.</summary>
    public bool IsInHandler { get; init; }

    /// <summary>True inside a workflow that a handler returns, at any depth.</summary>
    public bool IsReturned { get; init; }

    public static Formula NotSecond => new("$INDEX != 1", static scope => scope.Index != 1);

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[Prng.Next(choices.Count)];

    public Formula DrawValue()
    {
        List<Formula> parts = [Formula.Of(Prng.Next(1_000)), Formula.Round];
        if (HasItem) parts.Add(Pick(Formula.Item, Formula.Item, Formula.Index));
        if (HasInput) parts.Add(Formula.Input);
        if (Seen.Count > 0 && Prng.Chance(600)) parts.Add(OutputOf(Pick(Seen)));
        if (Seen.Count > 0 && Prng.Chance(150)) parts.Add(Formula.HasSucceeded(Pick(Seen).Id));
        return Formula.List(parts);
    }

    public Formula? DrawCondition()
    {
        if (HasItem && Prng.Chance(200)) return NotSecond;
        if (DrawProbe() is not { } id) return Seen.Count == 0 ? null : Formula.HasSucceeded(Pick(Seen).Id);
        return Prng.Chance(800)
            ? Formula.OfOutput(id, $"$OUTPUT[{id}] == null || $OUTPUT[{id}].n != 0", static output => $"{output?["n"]}" != "0")
            : Formula.OfOutput(
                id, $"$OUTPUT[{id}].list[0] != 'a'",
                static output => output?["list"] is JsonArray and [var first, ..] ? $"{first}" != "a" : Formula.Fails);
    }

    public Formula DrawList()
    {
        var loops = Seen.Where(static task => task.Body is { IsLoop: true, Complete: not ("first" or "majority") }).ToList();
        if (loops.Count > 0 && Prng.Chance(400)) return Formula.Output(Pick(loops).Id);
        return DrawProbe() is { } id
            ? Formula.OfOutput(id, $"${{{{ $OUTPUT[{id}].list }}}}", static output => output?["list"] ?? Formula.Fails)
            : Formula.Of(Pick<JsonArray>(["a", "b"], ["a", "c", "a"]));
    }

    public Formula DrawUntil(FlowTask task) => task.Action is FlowAction.Probe or FlowAction.Event
        ? Formula.OfOutput(task.Id, $"$OUTPUT[{task.Id}].n != 1", static output => $"{output!["n"]}" != "1")
        : task.Body is { Kind: "tasks", Complete: null, Output: null, Aggregate: null, Fallback: null, Tasks: [var first, ..] }
            && first is { Action: FlowAction.Probe, When: null, Id: var id } && Prng.Chance(800)
        ? Formula.OfOutput(task.Id, $"$OUTPUT[{task.Id}].{id}.n != 1", output => $"{output![id]!["n"]}" != "1")
        : new Formula("$RUN.round >= 2", static scope => scope.Round >= 2);

    private Formula OutputOf(FlowTask task) => task.Body is { Kind: "stage" } stage && Pick(stage.Tasks).Id is var id
        ? Formula.OutputInStage(task.Id, id)
        : Formula.Output(task.Id);

    private string? DrawProbe() =>
        Seen.Where(static task => task.Action == FlowAction.Probe).ToList() is [_, ..] probes && Prng.Chance(850) ? Pick(probes).Id : null;
}
