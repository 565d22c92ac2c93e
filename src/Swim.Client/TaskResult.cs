using System.Text.Json.Serialization;
using Swim.Client.Flows;
using Swim.Client.Handlers;

namespace Swim.Client;

/// <summary>What a handler returns if it may hand its work on: a value, or a workflow whose output becomes the task's.</summary>
/// <typeparam name="T">The task's output.</typeparam>
[JsonConverter(typeof(NestedResultRefusal))]
public sealed class TaskResult<T> : ITaskResult
{
    private readonly Func<FlowOptions, string>? _document;
    private readonly Type _type = typeof(T);

    internal TaskResult(T value) => Value = value;

    internal TaskResult(Func<FlowOptions, string> document, object? input, Type type) =>
        (_document, Input, _type) = (document, input, type);

    /// <summary>True for a workflow, false for a value.</summary>
    public bool IsWorkflow => _document is not null;

    /// <summary>The value; the default of its type for a workflow.</summary>
    public T? Value { get; }

    /// <summary>The input of the workflow; null for a value.</summary>
    public object? Input { get; }

    (object? Value, Type Type) ITaskResult.Content => (IsWorkflow ? Input : Value, _type);

    /// <summary>The task ends with this value.</summary>
    public static implicit operator TaskResult<T>(T value) => new(value);

    string? ITaskResult.DocumentFor(FlowOptions options) => _document?.Invoke(options);
}

/// <summary>Makes a <see cref="TaskResult{T}"/>.</summary>
public static class TaskResult
{
    /// <summary>The task ends with this value.</summary>
    public static TaskResult<T> Of<T>(T value) => new(value);

    /// <summary>The task goes on as this YAML or JSON document. Nothing checks that its output is a <typeparamref name="T"/>.</summary>
    public static TaskResult<T> Workflow<T>(string document, object? input = null)
    {
        ArgumentNullException.ThrowIfNull(document);
        return new(_ => document, input, input is null ? typeof(void) : typeof(object));
    }

    /// <summary>The task goes on as this flow.</summary>
    public static TaskResult<TOut> Workflow<TIn, TOut>(Flow<TIn, TOut> flow, TIn input)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return new(flow.ToDocument, input, typeof(TIn));
    }
}
