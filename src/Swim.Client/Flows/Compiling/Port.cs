using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents the connection between two parts of a typed flow during compilation. It holds the symbolic value that is passed on, and the
/// tasks that must succeed first, even if the value uses none of their outputs.
/// </summary>
internal sealed class Port(Wire value, IReadOnlyList<PlannedTask> after)
{
    public Wire Value => value;

    /// <summary>
    /// Gets the tasks that must succeed first. For a pair, they follow the order of its halves, not the order in which they were created.
    /// </summary>
    public IReadOnlyList<PlannedTask> After => after;

    /// <summary>Gets the side and the content of an <c>Either</c> value if they are known at compile time, or null.</summary>
    public (bool IsLeft, Port Content)? Case { get; private init; }

    /// <summary>Gets the two ports from which a pair was made, or null. They let each half wait only for its own tasks.</summary>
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

    /// <summary>
    /// Returns a single task that finishes last and has the value as its output. An echo task is added if there is no such task.
    /// </summary>
    public PlannedTask AsTask() =>
        after is [var only] && ReferenceEquals(only.Output.Value, value) ? only : new("value", after, _ => PlannedTask.Echo(value));
}

/// <summary>
/// Represents a task of the document that is being compiled. It gets its ID only when the whole graph is known, so a delegate writes its
/// fields later.
/// </summary>
internal sealed class PlannedTask(string name, IReadOnlyList<PlannedTask> after, Func<FlowDocument, JsonObject> fields)
{
    public string Name => name;

    public IReadOnlyList<PlannedTask> After => after;

    public string? Id { get; set; }

    /// <summary>Gets the handler call that the task makes and is named after, or null for any other kind of task.</summary>
    public ToolCall? Call { get; init; }

    /// <summary>Gets the signal that the task waits for, or null.</summary>
    public AwaitedEvent? Event { get; init; }

    /// <summary>Gets or sets the names of the signals that this task and all earlier tasks wait for. <c>Write</c> sets it.</summary>
    private ImmutableHashSet<string> Awaited { get; set; } = [];

    /// <summary>Gets or sets whether this is the step of a <c>Bind</c>, whose handler may return a workflow.</summary>
    public bool MayReturnFlow { get; set; }

    /// <summary>
    /// Gets or sets the nearest signal with a constant name that this task or an earlier task waits for. <c>Write</c> sets it.
    /// </summary>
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
