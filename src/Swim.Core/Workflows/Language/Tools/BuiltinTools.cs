using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Implements the <c>builtin:</c> tools, which need nothing but their arguments. They are pure functions, so they produce the same bytes on
/// every node and in the simulator. A delay is returned as part of the outcome, and the host does the waiting. Invalid arguments never
/// cause an exception.
/// </summary>
internal static class BuiltinTools
{
    // Error: TASK_FAILED (tool). A task, such as `builtin:fail`, failed without a more specific code.
    // Remedy: See the message.
    /// <summary>The error code of <c>builtin:fail</c> if its arguments specify none.</summary>
    public const string DefaultFailCode = "TASK_FAILED";

    // Error: OVERFLOW (tool)
    // Remedy: Use smaller numbers.
    /// <summary>The result of <c>builtin:sum</c> has too many digits.</summary>
    public const string Overflow = "OVERFLOW";

    /// <summary>Returns true if <see cref="Run"/> can run the tool.</summary>
    public static bool Has(string tool) => tool.StartsWith("builtin:", StringComparison.Ordinal) && ToolCatalog.Find(tool) is not null;

    /// <summary>Runs <paramref name="tool"/>. The references in the arguments must already be resolved.</summary>
    public static ToolOutcome Run(string tool, JsonObject arguments)
    {
        if (!Has(tool) || ToolCatalog.Find(tool) is not { } signature)
            return ToolOutcome.Failed(ToolFailureCode.ToolUnavailable, $"There is no builtin tool '{DocumentPath.Shorten(tool)}'.");
        if (signature.Prepare(arguments) is { } error)
            return ToolOutcome.Failed(ToolFailureCode.InvalidArgument, error.Message);
        return tool switch
        {
            ToolCatalog.Echo or ToolCatalog.Trial => ToolOutcome.Succeeded(arguments["value"]?.DeepClone()),
            ToolCatalog.Delay => ToolOutcome.Succeeded(arguments["value"]?.DeepClone(), DelayOf(arguments)),
            ToolCatalog.Fail => Fail(arguments),
            ToolCatalog.Sum => Sum(arguments["values"]!.AsArray()),
            _ => Concat(arguments["values"]!.AsArray(), TextOf(arguments, "separator", "")),
        };
    }

    private static TimeSpan DelayOf(JsonObject arguments)
    {
        ArgumentTypeChecker.TryMilliseconds(arguments["ms"], out var milliseconds);
        return TimeSpan.FromMilliseconds(milliseconds);
    }

    private static ToolOutcome Fail(JsonObject arguments) => ToolOutcome.Failed(
        TextOf(arguments, "code", DefaultFailCode),
        TextOf(arguments, "message", ""),
        arguments["retryable"]?.GetValueKind() != JsonValueKind.False);

    private static ToolOutcome Sum(JsonArray values)
    {
        var total = JsonNumber.Zero;
        foreach (var value in values)
        {
            ArgumentTypeChecker.TryNumber(value, out var number);
            if (!JsonNumber.TryAdd(total, number, out total))
                return ToolOutcome.Failed(Overflow,
                    $"The sum has more than {JsonNumber.DigitsMax} digits or is out of range: sum smaller numbers.");
        }
        // The result uses an exponent only if one of the values did.
        var hasExponent = values.Any(static value => value!.ToJsonString().AsSpan().ContainsAny('e', 'E'));
        return ToolOutcome.Succeeded(JsonNode.Parse(hasExponent ? total.ToString() : total.ToPlainText()));
    }

    // The length is checked first, because a separator that occurs once in the arguments can occur a million times in the result.
    private static ToolOutcome Concat(JsonArray values, string separator)
    {
        var texts = values.Select(ValueTemplate.TextOf).ToList();
        var length = texts.Sum(static text => (long)text.Length) + ((long)separator.Length * Math.Max(0, texts.Count - 1));
        return length > WorkflowLimits.ResultBytesMax
            ? ToolOutcome.TooLarge($"at least {length}")
            : ToolOutcome.Succeeded(JsonValue.Create(string.Join(separator, texts)));
    }

    private static string TextOf(JsonObject arguments, string name, string defaultValue) =>
        arguments.TryGetPropertyValue(name, out var value) && value is not null ? value.GetValue<string>() : defaultValue;
}
