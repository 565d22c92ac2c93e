using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Validates and interprets the arguments of a <see cref="ControlTools.Wait"/> task. Literal arguments are validated at submission, and
/// arguments with references are validated when the wait starts.
/// </summary>
internal static class WaitTerms
{
    /// <summary>Describes a valid event name, for the end of an error message.</summary>
    public const string NameRule = "1 to 256 characters in one line";

    /// <summary>The argument that specifies whether a person is expected to send the event.</summary>
    internal const string Approval = "approval";

    /// <summary>Returns true if the string is a valid event name.</summary>
    public static bool IsName(string name) => name.Length is > 0 and <= 256 && !name.Any(char.IsControl);

    /// <summary>Validates one argument. Returns an error message, or null if the argument is valid.</summary>
    internal static string? ValidateArgument(string name, JsonNode? value)
    {
        var text = ValueTemplate.TextOf(value);
        var advice = name switch
        {
            "event" => value?.GetValueKind() is JsonValueKind.String or JsonValueKind.Number && IsName(text) ? null : $"use {NameRule}",
            Approval => value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? null : "write true or false",
            "time" => Rfc3339Text.Parse(text) is null
                ? "write date, time and offset, such as 2027-01-01T08:00:00+01:00 or 2027-01-01 07:00Z"
                : null,
            _ => ParseDuration(text) is null ? $"{DurationText.Forms}, up to {DurationText.Of(WorkflowLimits.WaitMax)}" : null,
        };
        return advice is null ? null : $"'{name}' cannot be '{DocumentPath.Shorten(text)}': {advice}.";
    }

    /// <summary>Returns the wait's explicit <c>approval</c> setting, or null if the event's name decides.</summary>
    internal static bool? ExplicitApprovalOf(JsonObject arguments) =>
        arguments[Approval] is { } setting ? setting.GetValueKind() == JsonValueKind.True : null;

    /// <summary>Returns the stored name of the task's event, which may contain references, or null if it waits for none.</summary>
    internal static string? EventOf(TaskDefinition task) =>
        task.Tool == ControlTools.Wait && task.Arguments["event"] is { } name ? ValueTemplate.TextOf(name) : null;

    /// <summary>Returns true if an event with this name is an approval, unless its wait says otherwise.</summary>
    internal static bool SuggestsApproval(string name) => name.Contains("approv", StringComparison.OrdinalIgnoreCase);

    internal static bool IsApproval(TaskDefinition wait, string name) => ExplicitApprovalOf(wait.Arguments) ?? SuggestsApproval(name);

    /// <summary>Returns true if the wait takes only a yes or a no. With <c>until</c>, the document interprets the payload itself.</summary>
    internal static bool NeedsAnswer(TaskDefinition wait, string name) => wait.Flow.Until is null && IsApproval(wait, name);

    /// <summary>
    /// Returns the condition by which a wait selects its event, without the wait's own ID, or null if it takes the first event. A typed
    /// flow writes <c>until: true</c> to receive a rejection as a value.
    /// </summary>
    internal static string? FilterOf(TaskDefinition wait) =>
        wait.Flow.Until is null or "true" ? null : wait.Flow.Until.Replace($"[{wait.Id}]", "[]");

    /// <summary>Returns the Unix time at which a wait with valid arguments ends at the latest, or 0 if it has no deadline.</summary>
    internal static long DeadlineMs(JsonObject arguments, long nowMs)
    {
        if (arguments["time"] is { } time) return Math.Max(1, Rfc3339Text.Parse(ValueTemplate.TextOf(time))!.Value);
        var length = ParseDuration(ValueTemplate.TextOf(arguments["delay"] ?? arguments["timeout"]));

        // Without a delay or timeout, the sum is null and the result is 0.
        return nowMs + (long?)length?.TotalMilliseconds ?? 0;
    }

    internal static TimeSpan? ParseDuration(string text) =>
        DurationText.TryParse(text.Trim(), out var length) && length <= WorkflowLimits.WaitMax ? length : null;
}
