using System.Text.Json;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client.Flows;

/// <summary>The settings of a flow as a whole, and of its submission.</summary>
public sealed record FlowOptions
{
    private const string UsualName = "flow";

    private static readonly JsonSerializerOptions UsualJson = ValueJson.Complete(new SwimWorkerOptions().Json);

    /// <summary>The name of the workflow. Default <c>flow</c>.</summary>
    public string Name { get; init; } = UsualName;

    /// <summary>
    /// Names one run, such as <c>order-7</c>. A second start with this key gives the first run, even if the flow or the input has
    /// changed. It needs a <see cref="Name"/>, and takes the place of <see cref="IdempotencyKey"/>.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>Of all steps that have none of their own. Default <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>How many steps of one run may run at once. Default any number.</summary>
    public int? MaxConcurrency { get; init; }

    /// <summary>After this time the workflow fails. Default no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>True for <c>consistency: majority</c>: in a network partition the smaller side waits. Default false.</summary>
    public bool NeedsMajority { get; init; }

    /// <summary>Where the workflow lives; empty: the default one.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>The same key gives the same workflow; empty: always a new one.</summary>
    public string IdempotencyKey { get; init; } = "";

    /// <summary>Labels to find the workflow by. Default none.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>Gets the values that all steps find in <see cref="TaskContext.Headers"/>: at most 64, of 4 KiB together.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// Must agree with <see cref="SwimWorkerOptions.Json"/> of the handlers. Default: <see cref="SwimClientOptions.Json"/> where that
    /// is set, else the default of the handlers.
    /// </summary>
    public JsonSerializerOptions Json { get; init => field = value.IsReadOnly ? value : ValueJson.Complete(value); } = UsualJson;

    /// <summary>
    /// Whether a step whose only parameter is a nullable record can be given null. That changes the document, and with it the ID of a run
    /// under a key. So the default is true for a run without a key, and false for one with a key and for <c>ToDocument</c>.
    /// </summary>
    public bool? PassNullRecords { get; init; }

    internal static FlowOptions Default { get; } = new();

    /// <summary>Finds the handlers of the steps.</summary>
    internal HandlerLookup Handlers { get; private init; } = HandlerLookup.None;

    /// <summary>Is told what the flow says and its author probably did not mean, while its document is written.</summary>
    internal Action<string>? OnWarning { get; init; }

    /// <summary>Why the keys cannot be used; null if they can.</summary>
    internal string? FaultInKey => this switch
    {
        { Key: not null, IdempotencyKey.Length: > 0 } => "Set Key or IdempotencyKey, not both.",
        { Key: not null, Name: UsualName } => "A flow with a Key needs a Name, which tells its runs from others that have such keys.",
        _ => Submission.FaultInKey(Key),
    };

    /// <summary>These options, for a run that the program with those handlers starts.</summary>
    internal FlowOptions For(HandlerLookup handlers) =>
        this with { Handlers = handlers, PassNullRecords = PassNullRecords ?? string.IsNullOrEmpty(Key ?? IdempotencyKey) };

    /// <summary>These options, with the JSON of the client unless they have their own.</summary>
    internal FlowOptions For(ClientJson client) =>
        ReferenceEquals(Json, UsualJson) && client.Chosen is { } chosen ? this with { Json = chosen } : this;
}
