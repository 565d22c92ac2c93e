using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>The error codes that an attempt of any tool can fail with.</summary>
internal static class ToolFailureCode
{
    // Error: INVALID_ARGUMENT (attempt). The arguments don't match the handler or tool.
    // Remedy: Enqueue the work again with correct arguments, or deploy a handler that accepts them.
    /// <summary>The arguments don't match the tool's parameters after their references are resolved.</summary>
    public const string InvalidArgument = "INVALID_ARGUMENT";

    // Error: TOOL_UNAVAILABLE (tool)
    // Remedy: Check the tool's name and the node's options.
    /// <summary>The node doesn't have the tool, or doesn't allow it.</summary>
    public const string ToolUnavailable = "TOOL_UNAVAILABLE";

    /// <summary>The canonical result exceeds <see cref="WorkflowLimits.ResultBytesMax"/>.</summary>
    public const string ResultTooLarge = "RESULT_TOO_LARGE";

    // Error: TIMEOUT (attempt). An attempt, wait, group or workflow exceeded its timeout. The message says which.
    // Remedy: Increase that timeout, or split the work.
    /// <summary>The attempt exceeded the task's timeout.</summary>
    public const string Timeout = "TIMEOUT";

    // Error: CANCELLED (cancellation). The workflow was cancelled.
    // Remedy: If that was a mistake, run `swim retry`.
    /// <summary>The attempt was stopped on request.</summary>
    public const string Cancelled = "CANCELLED";
}

/// <summary>
/// The result of running a tool: an output or a failure, which the host reports after <see cref="Delay"/>. Because the delay is data, a
/// real node can wait on a clock and the simulator in virtual time. An output never exceeds <see cref="WorkflowLimits.ResultBytesMax"/>.
/// </summary>
internal sealed record ToolOutcome
{
    /// <summary>The maximum length of a failure's code.</summary>
    public const int CodeLengthMax = 64;

    /// <summary>The maximum length of a failure's message.</summary>
    public const int MessageLengthMax = 4_096;

    private ToolOutcome(TimeSpan delay, JsonNode? output, ReadOnlyMemory<byte> outputJson, TaskFailure? failure) =>
        (Delay, Output, OutputJson, Failure) = (delay, output, outputJson, failure);

    /// <summary>How long to wait before reporting the outcome. It is zero for almost all tools.</summary>
    public TimeSpan Delay { get; internal init; }

    /// <summary>The output. It is null after a failure, and for a JSON null.</summary>
    public JsonNode? Output { get; }

    /// <summary>The canonical bytes of <see cref="Output"/>. They are empty after a failure.</summary>
    public ReadOnlyMemory<byte> OutputJson { get; }

    /// <summary>The failure, or null if the tool succeeded.</summary>
    public TaskFailure? Failure { get; }

    /// <summary>True if the tool succeeded.</summary>
    public bool IsSuccess => Failure is null;

    /// <summary>Creates a successful outcome, or a RESULT_TOO_LARGE failure if the output exceeds the limit.</summary>
    public static ToolOutcome Succeeded(JsonNode? output, TimeSpan delay = default)
    {
        var json = CanonicalJson.Write(output);
        return json.Length <= WorkflowLimits.ResultBytesMax
            ? new ToolOutcome(delay, output, json, null)
            : TooLarge($"{json.Length}");
    }

    internal static ToolOutcome TooLarge(string bytes) => Failed(
        ToolFailureCode.ResultTooLarge,
        $"The result has {bytes} bytes, and {WorkflowLimits.ResultBytesMax} are allowed: store it elsewhere and return a reference.");

    /// <summary>
    /// Creates a failure. The code and message are truncated to <see cref="CodeLengthMax"/> and <see cref="MessageLengthMax"/> characters.
    /// </summary>
    public static ToolOutcome Failed(string code, string message, bool retryable = false, TimeSpan retryAfter = default) =>
        new(default, null, default,
            new TaskFailure(Truncate(code, CodeLengthMax), Truncate(message, MessageLengthMax), retryable, retryAfter));

    // Error: SNOOZED (interruption). The handler [postponed the job](docs/guide/retries.md#postpone-a-job-without-failing).
    /// <summary>Creates the outcome of a handler that has postponed its work for the given time.</summary>
    internal static ToolOutcome Snoozed(string message, TimeSpan time) =>
        new(default, null, default,
            new TaskFailure("SNOOZED", Truncate(message, MessageLengthMax), Retryable: true, time) { IsSnooze = true });

    private static string Truncate(string text, int lengthMax)
    {
        if (text.Length <= lengthMax) return text;
        return text[..(char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax)];
    }
}
