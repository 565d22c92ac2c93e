using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Control;

/// <summary>
/// The arguments of <see cref="ControlTools.Wait"/>. Checked at submission where they are literal, else when the wait begins.
/// </summary>
public static class WaitTerms
{
    /// <summary>What may name an event, to end a message with.</summary>
    public const string NameRule = "1 to 256 characters in one line";

    /// <summary>The argument that says whether a person is to send the event.</summary>
    internal const string Approval = "approval";

    /// <summary>The language level of <see cref="Approval"/>.</summary>
    internal const int ApprovalLevel = 4;

    /// <summary>True for what may name an event.</summary>
    public static bool IsName(string name) => name.Length is > 0 and <= 256 && !name.Any(char.IsControl);

    /// <summary>What is wrong with an argument; null for nothing.</summary>
    internal static string? FaultOf(string name, JsonNode? value)
    {
        var text = ValueTemplate.TextOf(value);
        var advice = name switch
        {
            "event" => value?.GetValueKind() is JsonValueKind.String or JsonValueKind.Number && IsName(text) ? null : $"use {NameRule}",
            Approval => value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? null : "write true or false",
            "time" => MomentText.Read(text) is null
                ? "write date, time and offset, such as 2027-01-01T08:00:00+01:00 or 2027-01-01 07:00Z"
                : null,
            _ => LengthOf(text) is null ? $"{DurationText.Forms}, up to {DurationText.Of(WorkflowLimits.WaitMax)}" : null,
        };
        return advice is null ? null : $"'{name}' cannot be '{DocumentPath.Shorten(text)}': {advice}.";
    }

    /// <summary>Whether a wait is marked as an approval. It is null where the name of its event has to tell.</summary>
    internal static bool? ApprovalMarkOf(JsonObject arguments) =>
        arguments[Approval] is { } mark ? mark.GetValueKind() == JsonValueKind.True : null;

    /// <summary>When a wait with sound arguments ends at the latest; 0 for never.</summary>
    internal static long DeadlineMs(JsonObject arguments, long nowMs)
    {
        if (arguments["time"] is { } time) return Math.Max(1, MomentText.Read(ValueTemplate.TextOf(time))!.Value);
        var length = LengthOf(ValueTemplate.TextOf(arguments["delay"] ?? arguments["timeout"]));
        return nowMs + (long?)length?.TotalMilliseconds ?? 0;
    }

    internal static TimeSpan? LengthOf(string text) =>
        DurationText.TryParse(text.Trim(), out var length) && length <= WorkflowLimits.WaitMax ? length : null;
}
