using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents the connection between two parts of a typed flow during compilation. It holds the symbolic value that is passed on, and the
/// tasks that must succeed first, even if the value uses none of their outputs.
/// </summary>
internal sealed class FlowPort(FlowValue value, IReadOnlyList<PlannedTask> dependencies)
{
    public FlowValue Value => value;

    /// <summary>
    /// Gets the tasks that must succeed first. For a pair, they follow the order of its halves, not the order in which they were created.
    /// </summary>
    public IReadOnlyList<PlannedTask> Dependencies => dependencies;

    /// <summary>Gets the side and the content of an <c>Either</c> value if they are known at compile time, or null.</summary>
    public (bool IsLeft, FlowPort Content)? KnownCase { get; private init; }

    /// <summary>Gets the two ports from which a pair was made, or null. They let each half wait only for its own tasks.</summary>
    private (FlowPort, FlowPort)? Halves { get; init; }

    public static FlowPort Pair<TFirst, TSecond>(FlowPort first, FlowPort second, JsonSerializerOptions json)
    {
        var pair = new MemberMapper(typeof((TFirst, TSecond)), json).Build(("Item1", first.Value), ("Item2", second.Value));
        return new FlowPort(pair, [.. first.Dependencies.Union(second.Dependencies)]) { Halves = (first, second) };
    }

    public (FlowPort First, FlowPort Second) Split<TFirst, TSecond>(JsonSerializerOptions json) =>
        Halves ?? (SelectMember<(TFirst, TSecond)>("Item1", json), SelectMember<(TFirst, TSecond)>("Item2", json));

    public FlowPort SelectMember<T>(string member, JsonSerializerOptions json) =>
        new(new MemberMapper(typeof(T), json).SelectMember(value, member), dependencies);

    public FlowPort AsEither<TLeft, TRight>(bool isLeft, JsonSerializerOptions json)
    {
        var either = new MemberMapper(typeof(Either<TLeft, TRight>), json).Build(
            (nameof(Either<,>.IsLeft), FlowValue.Of(isLeft)),
            (nameof(Either<,>.Left), isLeft ? value : FlowValue.Of(MemberMapper.DefaultOf(typeof(TLeft), json))),
            (nameof(Either<,>.Right), isLeft ? FlowValue.Of(MemberMapper.DefaultOf(typeof(TRight), json)) : value));
        return new FlowPort(either, dependencies) { KnownCase = (isLeft, this) };
    }

    /// <summary>
    /// Returns a single task that finishes last and has the value as its output. An echo task is added if there is no such task.
    /// </summary>
    public PlannedTask AsTask() =>
        dependencies is [var only] && ReferenceEquals(only.Output.Value, value)
            ? only
            : new("value", dependencies, _ => PlannedTask.Echo(value));
}

/// <summary>
/// Represents a task of the document that is being compiled. It gets its ID only when the whole graph is known, so a delegate writes its
/// fields later.
/// </summary>
internal sealed class PlannedTask(string name, IReadOnlyList<PlannedTask> dependencies, Func<FlowDocument, JsonObject> writeFields)
{
    public string Name => name;

    public IReadOnlyList<PlannedTask> Dependencies => dependencies;

    public string? Id { get; set; }

    /// <summary>Gets the handler call that the task makes and is named after, or null for any other kind of task.</summary>
    public ToolCall? Call { get; init; }

    /// <summary>Gets the signal that the task waits for, or null.</summary>
    public AwaitedEvent? Event { get; init; }

    /// <summary>Gets or sets the names of the signals that this task and all earlier tasks wait for. <c>Write</c> sets it.</summary>
    private ImmutableHashSet<string> AwaitedNames { get; set; } = [];

    /// <summary>Gets the branch that this task starts, or null if it isn't the gate of a branch.</summary>
    public Branch? Opens { get; init; }

    /// <summary>Gets whether the task joins the two branches of a choice, so that it runs after either of them.</summary>
    public bool IsJoin { get; init; }

    /// <summary>Gets or sets the branches that must be taken for this task to run. <c>Write</c> sets it.</summary>
    private ImmutableHashSet<Branch> Branches { get; set; } = [];

    public FlowPort Output => field ??= new(new FlowValue.Computed(() => $"$OUTPUT[{Id}]", IsVariable: true), [this]);

    public static JsonObject Echo(FlowValue value) =>
        new() { ["tool"] = "builtin:echo", ["arguments"] = new JsonObject { ["value"] = value.Write() } };

    public JsonObject Write(FlowDocument document)
    {
        AwaitedNames = dependencies.Select(static dependency => dependency.AwaitedNames).Distinct().DefaultIfEmpty([])
            .Aggregate(static (all, more) => all.Union(more));
        if (Event is not null) AwaitedNames = Event.AddTo(AwaitedNames, document.IsInLoop);
        Branches = dependencies.Select(static dependency => dependency.Branches).Distinct().DefaultIfEmpty(document.Branches)
            .Aggregate((all, more) => IsJoin ? all.Intersect(more) : all.Union(more));
        if (Opens is not null) Branches = Branches.Add(Opens);

        // A node checks this too, but it sees a flow from an outbox only after the transaction has committed.
        if (document.Options.IsSubmission && Event is { IsConstant: true, NeedsApproval: true }) document.AddApproval(Event, Branches);
        var task = document.WriteIn(Branches, writeFields);
        task.Insert(0, "id", Id);
        return task.With("depends_on", dependencies.Count == 0
            ? null
            : new JsonArray([.. dependencies.Select(static dependency => (JsonNode?)dependency.Id)]));
    }
}
