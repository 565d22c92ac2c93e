using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Client.Handlers;

/// <summary>What can be known to be wrong with a handler before it runs.</summary>
internal static class HandlerRules
{
    private const int AttemptsMax = 1_000;
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>Each fault as a sentence that names the handler.</summary>
    public static IEnumerable<string> FaultsIn(Handler handler, JsonSerializerOptions json) =>
        OfSettings(handler.Settings).Concat(OfSignature(handler, json)).OfType<string>().Select(fault => $"{handler.Origin}: {fault}");

    /// <summary>The milliseconds of a timeout: 0 where none is given, null where it is wrong.</summary>
    public static long? MillisecondsOf(string? text) => string.IsNullOrWhiteSpace(text) ? 0
        : DurationReader.TryRead(text, out var time) && time.TotalMilliseconds >= 1 && time <= TimeoutMax ? (long)time.TotalMilliseconds
        : null;

    private static IEnumerable<string?> OfSettings(SwimTaskAttribute task)
    {
        if (!WorkerTool.Is(task.Name))
        {
            yield return $"'{task.Name}' cannot be the name of a task: write pool:task, each of {WorkerTool.NameRule}. "
                + $"The pools {string.Join(", ", WorkerTool.Reserved)} are reserved.";
        }

        if (task.Attempts is < 1 or > AttemptsMax) yield return $"Attempts ({task.Attempts}) must be 1 to {AttemptsMax}.";
        yield return OfTimeout(nameof(task.Timeout), task.Timeout);
        yield return OfTimeout(nameof(task.HeartbeatTimeout), task.HeartbeatTimeout);
    }

    private static string? OfTimeout(string name, string? text) =>
        MillisecondsOf(text) is null ? $"{name} '{text}' must be a time from 1ms to 7d, such as 30s or 1h30m." : null;

    private static IEnumerable<string?> OfSignature(Handler handler, JsonSerializerOptions json)
    {
        var (method, inputs) = (handler.Method, handler.Inputs.ToList());
        if (method.ContainsGenericParameters || inputs.Exists(static type => type.IsByRef))
            return ["a handler cannot be generic, or have ref or out parameters."];
        if (method.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            return ["nobody can wait for 'async void': return a Task."];
        if (inputs.Count <= 1) return [.. inputs.Select(input => OfInput(input, json)), OfOutput(handler.Output, json)];
        return [$"a handler has one input, and this has {string.Join(" and ", inputs.Select(static type => type.Name))}. "
            + "Put arguments into one record; take services in the constructor, or from TaskContext.Services."];
    }

    private static string? OfOutput(Type? type, JsonSerializerOptions json) =>
        type is not null && Unsupported(() => json.GetTypeInfo(type)) is { } why
            ? $"its output {type.Name} cannot be written as JSON: {why}"
            : null;

    private static string? OfInput(Type type, JsonSerializerOptions json)
    {
        if (Unsupported(() => ReadEmpty(json.GetTypeInfo(type))) is { } why)
            return $"its input {type.Name} cannot be read from JSON: {why}";
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        var isValue = Type.GetTypeCode(plain) != TypeCode.Object || (plain.IsValueType && plain.Namespace == nameof(System));
        return isValue || json.GetTypeInfo(type).Kind == JsonTypeInfoKind.Enumerable
            ? $"the arguments of a task are an object, and its input {type.Name} is none. Use a record with a property for each argument."
            : null;
    }

    // Only reading shows whether a type has a constructor that can be used.
    private static object? ReadEmpty(JsonTypeInfo contract) =>
        contract.PolymorphismOptions is null ? JsonSerializer.Deserialize("{}", contract) : null;

    private static string? Unsupported(Func<object?> use)
    {
        try
        {
            use();
            return null;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Anything else is about the empty sample, not about the type.
            var isOfSerializer = fault.TargetSite?.Module == typeof(JsonSerializer).Module;
            return isOfSerializer && fault is NotSupportedException or InvalidOperationException or ArgumentException
                ? fault.Message
                : null;
        }
    }
}
