using System.Text.Json;
using Swim.Client.Values;

namespace Swim.Client.Flows;

/// <summary>The settings of a flow as a whole, and of its submission.</summary>
public sealed record FlowOptions
{
    private static readonly JsonSerializerOptions UsualJson = ValueJson.Complete(new SwimWorkerOptions().Json);

    /// <summary>The name of the workflow. Default <c>flow</c>.</summary>
    public string Name { get; init; } = "flow";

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

    /// <summary>
    /// Must agree with <see cref="SwimWorkerOptions.Json"/> of the handlers. Default: <see cref="SwimClientOptions.Json"/> where that
    /// is set, else the default of the handlers.
    /// </summary>
    public JsonSerializerOptions Json { get; init => field = value.IsReadOnly ? value : ValueJson.Complete(value); } = UsualJson;

    internal static FlowOptions Default { get; } = new();

    /// <summary>These options, with the JSON of the client unless they have their own.</summary>
    internal FlowOptions For(SwimClient client) =>
        ReferenceEquals(Json, UsualJson) && client.Json.Chosen is { } chosen ? this with { Json = chosen } : this;
}
