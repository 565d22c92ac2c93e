using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Handlers;

/// <summary>Gives the worker access to a <see cref="TaskResult{T}"/> without its type argument.</summary>
internal interface ITaskResult
{
    /// <summary>
    /// Gets the handler's value or, for a child workflow, its input. The type is <c>void</c> if the workflow has no input.
    /// </summary>
    (object? Value, Type Type) Content { get; }

    /// <summary>Returns the child workflow's document, or null if the result is a value.</summary>
    string? DocumentFor(Flows.FlowOptions options);
}

/// <summary>
/// Makes serialization fail for a <c>TaskResult</c> that is nested in another value. Its workflow would otherwise silently never run.
/// </summary>
internal sealed class NestedResultGuard : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => true;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("A TaskResult must be all that a handler returns, not a part of it.");
}
