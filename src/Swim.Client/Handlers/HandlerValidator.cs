using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>Checks a handler's name, settings and signature at startup, so that mistakes are reported before any job runs.</summary>
internal static class HandlerValidator
{
    public const int AttemptsMax = 1_000;
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>Returns a message for each error. Each message names the handler.</summary>
    public static IEnumerable<string> FindErrors(Handler handler, JsonSerializerOptions json, Func<Type, bool> isService) =>
        CheckSettings(handler.Declared).Concat(CheckSignature(handler, json, isService)).OfType<string>()
            .Select(error => $"{handler.Origin}: {error}");

    public static bool AreValid(SwimTaskAttribute settings) => CheckSettings(settings).All(static error => error is null);

    /// <summary>Parses a timeout into milliseconds. Returns 0 if none is set, and null if the text is invalid.</summary>
    public static long? MillisecondsOf(string? text) => string.IsNullOrWhiteSpace(text) ? 0
        : DurationReader.TryRead(text, out var time) && time.TotalMilliseconds >= 1 && time <= TimeoutMax ? (long)time.TotalMilliseconds
        : null;

    private static IEnumerable<string?> CheckSettings(SwimTaskAttribute task)
    {
        foreach (var name in task.Names.Where(static name => name is null || !WorkerTool.Is(name)))
        {
            yield return $"'{name}' cannot be the name of a task: write pool:task, each of {WorkerTool.NameRule}. "
                + $"The pools {string.Join(", ", WorkerTool.Reserved)} are reserved.";
        }

        if (task.Attempts is < 1 or > AttemptsMax) yield return $"Attempts ({task.Attempts}) must be 1 to {AttemptsMax}.";
        yield return CheckTimeout(nameof(task.Timeout), task.Timeout);
        yield return CheckTimeout(nameof(task.HeartbeatTimeout), task.HeartbeatTimeout);
    }

    private static string? CheckTimeout(string name, string? text) =>
        MillisecondsOf(text) is null ? $"{name} '{text}' must be a time from 1ms to 7d, such as 30s or 1h30m." : null;

    private static IEnumerable<string?> CheckSignature(Handler handler, JsonSerializerOptions json, Func<Type, bool> isService)
    {
        var (method, inputs) = (handler.Method, handler.Inputs.All);
        if (method.ContainsGenericParameters || inputs.Any(static input => input.ParameterType.IsByRef))
            return ["a handler cannot be generic, or have ref or out parameters."];
        if (method.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            return ["nobody can wait for 'async void': return a Task."];
        var isByName = inputs.Count > 1 || (FindSerializerError(() => handler.Inputs.RecordFor(json)) is null && IsByName(handler, json));
        var errors = inputs.Select(input => (isByName ? CheckNotService(input, isService) : null) ?? CheckInput(input.ParameterType, json));
        return [.. errors, CheckOutput(handler.Output, json)];
    }

    private static bool IsByName(Handler handler, JsonSerializerOptions json) => handler.Inputs.RecordFor(json) is null;

    // `IEnumerable<T>` is exempt, because the container reports it as a service for every type.
    private static string? CheckNotService(ParameterInfo input, Func<Type, bool> isService)
    {
        var type = input.ParameterType;
        var isList = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);
        return !isList && isService(type)
            ? $"its parameter '{input.Name}' is a service, {type.Name}, and would be read from the task's arguments. "
                + "Take services in the constructor, or from TaskContext.Services."
            : null;
    }

    private static string? CheckOutput(Type? type, JsonSerializerOptions json) =>
        type is not null && FindSerializerError(() => json.GetTypeInfo(type)) is { } reason
            ? $"its output {type.Name} cannot be written as JSON: {reason}"
            : null;

    private static string? CheckInput(Type type, JsonSerializerOptions json) =>
        FindSerializerError(() => ReadEmpty(json.GetTypeInfo(type))) is { } reason
            ? $"its input {type.Name} cannot be read from JSON: {reason}"
            : null;

    // Only an attempt to deserialize shows whether a type has a usable constructor.
    private static object? ReadEmpty(JsonTypeInfo contract) =>
        contract.PolymorphismOptions is null && !CollectionReaders.Has(contract.Type) ? JsonSerializer.Deserialize("{}", contract) : null;

    /// <summary>Runs a serializer operation. Returns the serializer's message if it doesn't support the type, or null.</summary>
    private static string? FindSerializerError(Func<object?> operation)
    {
        try
        {
            operation();
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Any other exception is caused by the empty sample, and says nothing about the type.
            var isFromSerializer = error.TargetSite?.Module == typeof(JsonSerializer).Module;
            return isFromSerializer && error is NotSupportedException or InvalidOperationException or ArgumentException
                ? error.Message
                : null;
        }
    }
}
