using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>A value between two flows, and the tasks that must succeed before it is passed on, even if it uses nothing of them.</summary>
internal sealed class Port(Wire value, IReadOnlyList<PlannedTask> after)
{
    public Wire Value => value;

    /// <summary>In the order of the value's halves, not in that of their making.</summary>
    public IReadOnlyList<PlannedTask> After => after;

    /// <summary>Which case it is, where that is known before the run.</summary>
    public (bool IsLeft, Port Content)? Case { get; private init; }

    private (Port, Port)? Halves { get; init; }

    public static Port Pair<TFirst, TSecond>(Port first, Port second, JsonSerializerOptions json)
    {
        var pair = new Contract(typeof((TFirst, TSecond)), json).Build(("Item1", first.Value), ("Item2", second.Value));
        return new Port(pair, [.. first.After.Union(second.After)]) { Halves = (first, second) };
    }

    public (Port First, Port Second) Split<TFirst, TSecond>(JsonSerializerOptions json) =>
        Halves ?? (Part<(TFirst, TSecond)>("Item1", json), Part<(TFirst, TSecond)>("Item2", json));

    public Port Part<T>(string member, JsonSerializerOptions json) => new(new Contract(typeof(T), json).Pick(value, member), after);

    public Port AsCase<TLeft, TRight>(bool isLeft, JsonSerializerOptions json)
    {
        var either = new Contract(typeof(Either<TLeft, TRight>), json).Build(
            (nameof(Either<,>.IsLeft), Wire.Of(isLeft)),
            (nameof(Either<,>.Left), isLeft ? value : Wire.Of(Contract.DefaultOf(typeof(TLeft), json))),
            (nameof(Either<,>.Right), isLeft ? Wire.Of(Contract.DefaultOf(typeof(TRight), json)) : value));
        return new Port(either, after) { Case = (isLeft, this) };
    }

    /// <summary>One task that ends last and has the value as its output.</summary>
    public PlannedTask AsTask() =>
        after is [var only] && ReferenceEquals(only.Output.Value, value) ? only : new("value", after, _ => PlannedTask.Echo(value));
}

/// <summary>A task of the document. It gets its ID when the whole graph is known, and its fields are written after that.</summary>
internal sealed class PlannedTask(string name, IReadOnlyList<PlannedTask> after, Func<FlowDocument, JsonObject> fields)
{
    public string Name => name;

    public IReadOnlyList<PlannedTask> After => after;

    public string? Id { get; set; }

    /// <summary>The tool that it calls and is named after; null for any other task.</summary>
    public ToolCall? Call { get; init; }

    /// <summary>The event that it waits for; null for none.</summary>
    public AwaitedEvent? Event { get; init; }

    /// <summary>The names of the events that it and the tasks before it wait for; known once it is written.</summary>
    private ImmutableHashSet<string> Awaited { get; set; } = [];

    /// <summary>True for the step of a <c>Bind</c>.</summary>
    public bool MayReturnFlow { get; set; }

    /// <summary>The nearest event with a constant name that it or a task before it waits for; known once it is written.</summary>
    private AwaitedEvent? LastConstant { get; set; }

    public Port Output => field ??= new(new Wire.Computed(() => $"$OUTPUT[{Id}]", IsVariable: true), [this]);

    public static JsonObject Echo(Wire value) =>
        new() { ["tool"] = "builtin:echo", ["arguments"] = new JsonObject { ["value"] = value.Write() } };

    public JsonObject Write(FlowDocument document)
    {
        Awaited = after.Select(static one => one.Awaited).Distinct().DefaultIfEmpty([]).Aggregate(static (all, more) => all.Union(more));
        if (Event is not null) Awaited = Event.AddTo(Awaited, document.IsInLoop);
        LastConstant = Event is { IsConstant: true } ? Event : after.Select(static one => one.LastConstant).LastOrDefault(IsSet);
        if (MayReturnFlow && LastConstant is { } repeated) document.Options.OnWarning?.Invoke(repeated.WarningFor(Id!));
        var task = fields(document);
        task.Insert(0, "id", Id);
        return task.With("depends_on", after.Count == 0 ? null : new JsonArray([.. after.Select(static one => (JsonNode?)one.Id)]));
    }

    private static bool IsSet(AwaitedEvent? awaited) => awaited is not null;
}
