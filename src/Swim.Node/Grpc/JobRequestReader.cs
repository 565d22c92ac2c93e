using System.Text;
using System.Text.RegularExpressions;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts an <c>EnqueueJob</c> request into a submission. The C# client's <see cref="JobDocument"/> validates the options and writes the
/// document, so that a job has the same defaults in every language.
/// </summary>
internal static partial class JobRequestReader
{
    // Longer than any option may be, and short enough for a TimeSpan.
    private const long DurationMsMax = 100_000 * TimeSpan.MillisecondsPerDay;

    // The years 2001 to 2286, in seconds since 1970.
    private const long LikelySecondsMin = 1_000_000_000;
    private const long LikelySecondsMax = 10_000_000_000;

    // The names in the client's messages, with their equivalents in the API.
    private static readonly Dictionary<string, string> ApiNames = new()
    {
        [nameof(JobOptions.Delay)] = "delay_ms",
        [nameof(JobOptions.MaxDelay)] = "max_delay_ms",
        [nameof(JobOptions.At)] = "at_unix_ms",
        [nameof(JobOptions.Key)] = "key",
        [nameof(JobOptions.IfKeyExists)] = "if_key_exists",
        [nameof(JobOptions.After)] = "after",
        [nameof(JobOptions.EvenIfFailed)] = "even_if_failed",
        [nameof(JobOptions.EvenIfCancelled)] = "even_if_cancelled",
        [nameof(JobOptions.Attempts)] = "attempts",
        [nameof(JobOptions.Backoff)] = "backoff_ms",
        [nameof(JobOptions.MaxBackoff)] = "max_backoff_ms",
        [nameof(JobOptions.Timeout)] = "timeout_ms",
        [nameof(JobOptions.ConcurrencyKey)] = "concurrency_key",
        ["KeyRule.Replace"] = "IF_KEY_EXISTS_REPLACE",
        ["FindAsync"] = "FindWorkflow",
    };

    /// <summary>Throws an API error if the request is invalid. The caller must have reserved the memory for parsing.</summary>
    public static Submission Read(EnqueueJobRequest request, long nowMs)
    {
        if (request.AtUnixMs > nowMs + (long)WorkflowLimits.WaitMax.TotalMilliseconds)
        {
            throw ApiErrors.Invalid($"at_unix_ms ({request.AtUnixMs}) is too far ahead. A job can wait for up to "
                + $"{WorkflowLimits.WaitMax.Days} days. Specify the milliseconds since 1970.");
        }

        var job = Encode(request);
        if (request is { CallId.Length: > 0, Key: "" }) throw ApiErrors.Invalid("call_id needs a key. Set the job key, or omit call_id.");
        if (request.ConcurrencyKey.Length > SchedulingReader.KeyLengthMax)
            throw ApiErrors.Invalid($"concurrency_key can have up to {SchedulingReader.KeyLengthMax} characters. Shorten it.");
        var submission = job.Request;
        submission.Headers.Add(request.Headers);
        submission.FailureHandler = request.FailureHandler;
        submission.EnqueuedBy = request.EnqueuedBy;
        submission.CallId = request.CallId;
        submission.CallIsNew = request.CallIsNew;
        submission.Ack = request.Ack;
        submission.KeyIsCustom = job.HasBusinessKey && !request.KeyIsGenerated && GeneratedKeyFormat.Matches(request.Key);
        return job;
    }

    private static Submission Encode(EnqueueJobRequest request)
    {
        var (target, arguments, options) = (TargetOf(request), ArgumentsOf(request.ArgumentsJson), OptionsOf(request));
        try
        {
            return JobDocument.Encode(target, arguments, options);
        }
        catch (ArgumentException invalid)
        {
            // A message about StepOptions is advice for the author of the C# method.
            var isAboutCode = invalid.Message.Contains(nameof(StepOptions), StringComparison.Ordinal);
            throw ApiErrors.Invalid(isAboutCode ? invalid.Message : WithApiDurations(WithApiNames(invalid.Message), request));
        }
    }

    private static JobTarget TargetOf(EnqueueJobRequest request)
    {
        if (request.Handler.Length == 0) throw ApiErrors.Invalid("handler is missing. Specify the handler's name, such as mail:send.");
        if (!WorkerTool.Is(request.Handler))
        {
            throw ApiErrors.Invalid($"'{DocumentPath.Shorten(request.Handler)}' is not the name of a handler. Write pool:task, such as "
                + "mail:send. To run a built-in tool, submit a workflow document.");
        }

        var isWorkflow = request.Handler.StartsWith(SwimWorkflowAttribute.Prefix, StringComparison.Ordinal);
        var needsMajority = request.Consistency.ToUpperInvariant() switch
        {
            "" or "ANY" => false,
            "MAJORITY" when isWorkflow => throw ApiErrors.Invalid("A workflow method cannot have the consistency 'majority'. Omit it."),
            "MAJORITY" => true,
            _ => throw ApiErrors.Invalid($"'{DocumentPath.Shorten(request.Consistency)}' is not a consistency: use any or majority."),
        };
        return new JobTarget(request.Handler, JobMapping.AliasesOf(request.Aliases), isWorkflow, needsMajority);
    }

    private static byte[] ArgumentsOf(string json)
    {
        var utf8 = Encoding.UTF8.GetBytes(string.IsNullOrWhiteSpace(json) ? "{}" : json.TrimStart('\uFEFF'));
        if (!JsonDocumentReader.Read(utf8).TryGet(out var root, out var error))
        {
            var position = error.Line == 0 ? "" : $", line {error.Line}, column {error.Column}";
            throw ApiErrors.Invalid($"arguments_json{position}: {error.Message}");
        }

        return root.Kind switch
        {
            DocumentKind.Map => utf8,
            DocumentKind.Null => [.. "{}"u8],
            _ => throw ApiErrors.Invalid(
                $"The arguments must be a JSON object, but they are {root.Describe()}. Name each argument, as in {{\"orderId\": 7}}."),
        };
    }

    private static JobOptions OptionsOf(EnqueueJobRequest request) => new()
    {
        Namespace = request.Namespace,
        Key = NullIfEmpty(request.Key),
        IfKeyExists = RuleOf(request.IfKeyExists),
        Delay = DurationUnlessZero(request.DelayMs),
        At = TimeOf(request.AtUnixMs),
        MaxDelay = DurationUnlessZero(request.MaxDelayMs),
        After = NullIfEmpty(request.After),
        EvenIfFailed = request.EvenIfFailed,
        EvenIfCancelled = request.EvenIfCancelled,
        Labels = request.Labels,
        Priority = PriorityOf(request.Priority),
        Attempts = request.Attempts == 0 ? null : request.Attempts,
        Backoff = request.HasBackoffMs ? DurationOf(request.BackoffMs) : null,
        MaxBackoff = request.HasMaxBackoffMs ? DurationOf(request.MaxBackoffMs) : null,
        Timeout = DurationUnlessZero(request.TimeoutMs),
        ConcurrencyKey = NullIfEmpty(request.ConcurrencyKey),
    };

    private static KeyRule RuleOf(IfKeyExists rule) => rule switch
    {
        IfKeyExists.Unspecified or IfKeyExists.Once => KeyRule.Once,
        IfKeyExists.SkipWhileOpen => KeyRule.SkipWhileOpen,
        IfKeyExists.SkipUntilStarted => KeyRule.SkipUntilStarted,
        IfKeyExists.Replace => KeyRule.Replace,
        _ => throw ApiErrors.Invalid($"if_key_exists {(int)rule} is not known to this version."),
    };

    private static SwimPriority? PriorityOf(string name) =>
        name.Length == 0 ? null
        : name.All(char.IsAsciiLetter) && Enum.TryParse<SwimPriority>(name, ignoreCase: true, out var priority) ? priority
        : throw ApiErrors.Invalid($"'{DocumentPath.Shorten(name)}' is not a priority: use critical, high, normal, low or background.");

    private static DateTimeOffset? TimeOf(long unixMs) =>
        unixMs == 0 ? null
        : unixMs is >= LikelySecondsMin and < LikelySecondsMax
            ? throw ApiErrors.Invalid($"at_unix_ms ({unixMs}) is in 1970, so it is probably in seconds. Specify milliseconds.")
        : DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(0, unixMs));

    private static TimeSpan? DurationUnlessZero(long ms) => ms == 0 ? null : DurationOf(ms);

    private static TimeSpan DurationOf(long ms) => TimeSpan.FromMilliseconds(Math.Clamp(ms, -DurationMsMax, DurationMsMax));

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    private static string WithApiNames(string message) =>
        CSharpName().Replace(message, static name => ApiNames.GetValueOrDefault(name.Value, name.Value));

    // The client shows a duration as a TimeSpan, which isn't what the caller has sent.
    private static string WithApiDurations(string message, EnqueueJobRequest request) => DurationField().Replace(message, match =>
    {
        var field = match.Groups["field"].Value;
        return FormattableString.Invariant($"{field} ({EnqueueJobRequest.Descriptor.FindFieldByName(field).Accessor.GetValue(request)})");
    });

    [GeneratedRegex(@"\b(?<field>delay_ms|max_delay_ms|backoff_ms|max_backoff_ms|timeout_ms) \([-\d.:]+\)")]
    private static partial Regex DurationField();

    // A word after a colon or a quote is part of the caller's own text, such as a handler's name.
    [GeneratedRegex(@"(?<![\w:'])[A-Z]\w+(\.[A-Z]\w+)?")]
    private static partial Regex CSharpName();
}
