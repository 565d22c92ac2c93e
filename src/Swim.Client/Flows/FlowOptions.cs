using System.Text.Json;
using Swim.Client.Handlers;

namespace Swim.Client.Flows;

/// <summary>The settings of a flow as a whole, and of its submission.</summary>
public sealed record FlowOptions
{
    private static readonly JsonSerializerOptions UsualJson = HandlerTable.JsonOf(new SwimWorkerOptions().Json);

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

    /// <summary>Must agree with <see cref="SwimWorkerOptions.Json"/> of the handlers, and has the same default.</summary>
    public JsonSerializerOptions Json { get; init => field = value.IsReadOnly ? value : HandlerTable.JsonOf(value); } = UsualJson;

    internal static FlowOptions Default { get; } = new();
}
