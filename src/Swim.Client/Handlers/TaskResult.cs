using System.Text.Json.Serialization;
using Swim.Client.Flows;
using Swim.Client.Handlers;

namespace Swim.Client;

/// <summary>Represents a handler's result that is either a value, or a child workflow whose output becomes the task's output.</summary>
/// <remarks>Create an instance with the methods of <see cref="TaskResult"/>, or return a value and let it convert implicitly.</remarks>
/// <typeparam name="T">The type of the task's output.</typeparam>
/// <example>
/// <code>
/// [SwimTask("exports:get")]
/// public TaskResult&lt;string&gt; GetExport(int accountId, string? cachedUrl)
/// {
///     if (cachedUrl is not null) return cachedUrl;
///     return TaskResult.Workflow(Flow.Step((Exporter e, int id) => e.ExportAsync(id)), accountId);
/// }
/// </code>
/// </example>
[JsonConverter(typeof(NestedResultGuard))]
public sealed class TaskResult<T> : ITaskResult
{
    private readonly Func<FlowOptions, string>? _document;
    private readonly Type _type = typeof(T);

    internal TaskResult(T value) => Value = value;

    internal TaskResult(Func<FlowOptions, string> document, object? input, Type type) =>
        (_document, Input, _type) = (document, input, type);

    /// <summary>Gets a value indicating whether the result is a child workflow rather than a value.</summary>
    public bool IsWorkflow => _document is not null;

    /// <summary>Gets the task's output, or the default value of <typeparamref name="T"/> if the result is a child workflow.</summary>
    public T? Value { get; }

    /// <summary>Gets the child workflow's input, or <see langword="null"/> if the result is a value.</summary>
    public object? Input { get; }

    (object? Value, Type Type) ITaskResult.Content => (IsWorkflow ? Input : Value, _type);

    /// <summary>Converts a value to a result that completes the task.</summary>
    /// <param name="value">The task's output.</param>
    /// <returns>A result that contains <paramref name="value"/>.</returns>
    public static implicit operator TaskResult<T>(T value) => new(value);

    string? ITaskResult.DocumentFor(FlowOptions options) => _document?.Invoke(options);
}

/// <summary>Provides methods that create a <see cref="TaskResult{T}"/>.</summary>
public static class TaskResult
{
    /// <summary>Creates a result that completes the task with a value.</summary>
    /// <typeparam name="T">The type of the task's output.</typeparam>
    /// <param name="value">The task's output.</param>
    /// <returns>A result that contains <paramref name="value"/>.</returns>
    public static TaskResult<T> Of<T>(T value) => new(value);

    /// <summary>Creates a result that continues the task as a YAML or JSON child workflow.</summary>
    /// <typeparam name="T">The expected type of the workflow's output. Swim doesn't check that the output matches this type.</typeparam>
    /// <param name="document">The text of the YAML or JSON workflow document.</param>
    /// <param name="input">The value of <c>$INPUT</c> in the document, or <see langword="null"/> for no input.</param>
    /// <returns>A result that starts the workflow when the handler returns it.</returns>
    public static TaskResult<T> Workflow<T>(string document, object? input = null)
    {
        ArgumentNullException.ThrowIfNull(document);
        return new(_ => document, input, input is null ? typeof(void) : typeof(object));
    }

    /// <summary>Creates a result that continues the task as a typed flow.</summary>
    /// <typeparam name="TIn">The type of the flow's input.</typeparam>
    /// <typeparam name="TOut">The type of the flow's output.</typeparam>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The input to pass to the flow.</param>
    /// <returns>A result that starts the flow when the handler returns it.</returns>
    public static TaskResult<TOut> Workflow<TIn, TOut>(Flow<TIn, TOut> flow, TIn input)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return new(flow.ToDocument, input, typeof(TIn));
    }
}
