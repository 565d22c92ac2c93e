using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Handlers;

/// <summary>A <see cref="TaskResult{T}"/> of any type.</summary>
internal interface ITaskResult
{
    /// <summary>The value, or the input of the workflow. Without an input the type is void.</summary>
    (object? Value, Type Type) Content { get; }

    /// <summary>Null for a value.</summary>
    string? DocumentFor(Flows.FlowOptions options);
}

/// <summary>Inside another value a workflow would never run, and nobody would be told.</summary>
internal sealed class NestedResultRefusal : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => true;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("A TaskResult must be all that a handler returns, not a part of it.");
}
