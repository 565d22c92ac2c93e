using System.Text.Json.Nodes;

namespace Swim.Simulation.Flows;

/// <summary>What a generated task does.</summary>
internal enum FlowAction { Probe, Fail, Delay, Time, Event, Child, Return }

/// <summary>A generated task, in the words of its document. Its ID is unique there, but for the one task of a short loop.</summary>
internal sealed record FlowTask(string Id, FlowAction Action)
{
    public const int RoundsMax = 3;

    /// <summary>The lists of a document, by <see cref="Section"/>.</summary>
    public static readonly string[] Sections = ["tasks", "on_failure", "finally"];

    public int Section { get; init; }

    public IReadOnlyList<string> DependsOn { get; init; } = [];

    /// <summary>Null for the default.</summary>
    public string? RunIf { get; init; }

    public Formula? When { get; init; }

    public Formula? Until { get; init; }

    /// <summary>What a probe is given, the name of an event, the list of a loop, or the input of a document.</summary>
    public Formula? Value { get; init; }

    /// <summary>How long it takes or waits, 0 for no limit; or the moment that it waits for.</summary>
    public long Ms { get; init; }

    public string Mood { get; init; } = ProbeTool.Steady;

    public bool HasSecret { get; init; }

    public bool AtMostOnce { get; init; }

    /// <summary>Of one attempt; null for the default.</summary>
    public int? TimeoutMs { get; init; }

    public int? MaxAttempts { get; init; }

    public string? Priority { get; init; }

    /// <summary>True where an attempt needs a slot.</summary>
    public bool IsTool => Action is FlowAction.Probe or FlowAction.Return;

    public FlowBody? Body { get; init; }

    /// <summary>The tasks that it or its body names.</summary>
    public IEnumerable<(string Task, bool IsForState)> Names => new[] { When, Value, Body?.Output }
        .SelectMany(static formula => formula?.Names ?? []).Concat(Body?.Tasks.SelectMany(static task => task.Names) ?? []);

    public bool IsDependentOn(FlowTask other) => DependsOn.Contains(other.Id)
        || (other.Section == Section && Names.Contains((other.Id, false)) && !Names.Contains((other.Id, true)));
}

/// <summary>A generated document, or what a task of it runs. <paramref name="Kind"/> is the field that says so, or <c>stage</c>.</summary>
internal sealed record FlowBody(string Kind, IReadOnlyList<FlowTask> Tasks)
{
    public const int Replicas = 3;

    /// <summary>True for a loop without <c>tasks</c>.</summary>
    public bool IsShort { get; init; }

    /// <summary>Null for the default, else a word, or <c>at_least</c> (2), <c>tolerate</c> (1) or <c>percent</c> (50).</summary>
    public string? Complete { get; init; }

    public int? MaxConcurrency { get; init; }

    public int? TimeoutMs { get; init; }

    public Formula? Output { get; init; }

    public Formula? Aggregate { get; init; }

    public Formula? Fallback { get; init; }

    public bool IsSequential { get; init; }

    public string? OnPartialFailure { get; init; }

    public bool IsLoop => Kind is "foreach" or "matrix" or "replicas";

    public bool EndsEarly => Complete is "first" or "at_least" or "majority";

    public IEnumerable<FlowTask> AllTasks => Tasks.SelectMany(static task => task.Body?.AllTasks.Prepend(task) ?? [task]);

    /// <summary>The elements that it runs for. A matrix has a second list, 1 and 2, and leaves out a with 2.</summary>
    public IReadOnlyList<JsonNode?> ItemsOf(JsonNode? value) => Kind switch
    {
        "foreach" => [.. value!.AsArray()],
        "matrix" =>
        [
            .. from x in value!.AsArray()
               from y in Enumerable.Range(1, $"{x}" == "a" ? 1 : 2)
               select Formula.MapOf(("x", x), ("y", y)),
        ],
        _ => new JsonNode?[IsLoop ? Replicas : 1],
    };
}
