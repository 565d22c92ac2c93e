using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Simulation.Flows;

/// <summary>The values of the variables at one place of a run.</summary>
internal sealed record FlowScope
{
    public ImmutableDictionary<string, FlowEnd> Ends { get; init; } = ImmutableDictionary<string, FlowEnd>.Empty;

    /// <summary>The outputs of the tasks in stages. They count where the stage has none.</summary>
    public IReadOnlyDictionary<string, JsonNode?> InStages { get; init; } = ImmutableDictionary<string, JsonNode?>.Empty;

    public JsonNode? Item { get; init; }

    public int Index { get; init; }

    public JsonNode? Input { get; init; }

    public int Round { get; init; } = 1;

    public string FailedTask { get; init; } = "";

    public JsonNode? Results { get; init; }

    public int Failures { get; init; }

    public FlowScope With(string task, FlowEnd end) => this with { Ends = Ends.SetItem(task, end) };
}

/// <summary>How a task or an element stands, with the code that people are shown.</summary>
internal sealed record FlowEnd(TaskState State, string Code = "", JsonNode? Output = null)
{
    public static readonly FlowEnd Open = new(TaskState.Pending);
    public static readonly FlowEnd Passed = new(TaskState.Skipped, "CONDITION");
    public static readonly FlowEnd NotNeeded = new(TaskState.Skipped, "NOT_NEEDED");
    public static readonly FlowEnd AfterFailure = new(TaskState.Skipped, "DEPENDENCY_FAILED");

    public bool IsOpen => State == TaskState.Pending;

    public bool IsSuccess => State == TaskState.Succeeded;

    public bool IsFailure => State is TaskState.Failed or TaskState.Cancelled || this == AfterFailure;

    /// <summary>What other tasks can see of it.</summary>
    public string Seen => IsSuccess ? Formula.TextOf(Output) : $"{State}";

    public static FlowEnd Success(JsonNode? output) => new(TaskState.Succeeded, "", output);

    public static FlowEnd Failure(string code) => new(TaskState.Failed, code);

    public override string ToString() => $"{Seen} {Code}".TrimEnd();
}
