using Grpc.Core;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>
/// Validates an <c>EnqueueJob</c> request. Its options follow the same <see cref="JobOptionRules"/> as those of the C# client. Failures are
/// thrown as API errors.
/// </summary>
internal static class JobRequestReader
{
    // Longer than any option may be, and short enough for a TimeSpan.
    private const long DurationMsMax = 100_000 * TimeSpan.MillisecondsPerDay;

    // The year 2001, in seconds since 1970.
    private const long LikelySecondsMin = 1_000_000_000;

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

    /// <summary>Validates the handler and the options, but not the arguments.</summary>
    public static void Validate(EnqueueJobRequest request, long nowMs)
    {
        if (request.AtUnixMs > nowMs + (long)WorkflowLimits.WaitMax.TotalMilliseconds)
        {
            throw ApiErrors.Invalid($"at_unix_ms ({request.AtUnixMs}) is too far ahead. A job can wait for up to "
                + $"{WorkflowLimits.WaitMax.Days} days. Specify the milliseconds since 1970.");
        }

        ValidateHandler(request);
        if (RulesFor(request).FindError(OptionsOf(request), request.IsWorkflow) is { } error) throw ApiErrors.Invalid(error);
        if (request is { CallId.Length: > 0, Key: "" }) throw ApiErrors.Invalid("call_id needs a key. Set the job key, or omit call_id.");
        if (request.ConcurrencyKey.Length > SchedulingReader.KeyLengthMax)
            throw ApiErrors.Invalid($"concurrency_key can have up to {SchedulingReader.KeyLengthMax} characters. Shorten it.");
    }

    /// <summary>Returns the arguments as they are stored. The caller must have reserved the memory for parsing.</summary>
    public static byte[] ArgumentsOf(EnqueueJobRequest job) =>
        UserJson.TryRead(TextOf(job), out var json, out var error) ? AsObject(job, json) : throw InvalidArguments(error);

    /// <summary>Also gets the form of the arguments that is hashed into an ID. It is empty if the same pass didn't produce it.</summary>
    public static byte[] ArgumentsOf(EnqueueJobRequest job, out ReadOnlyMemory<byte> hashed)
    {
        if (!UserJson.TryRead(TextOf(job), out var json, out hashed, out var error)) throw InvalidArguments(error);
        var arguments = AsObject(job, json);
        if (arguments != json.Bytes) hashed = default;
        return arguments;
    }

    /// <summary>Wraps a job's arguments as one value, and validates them again, because they become deeper and larger.</summary>
    public static byte[] Wrap(EnqueueJobRequest job, byte[] arguments) =>
        UserJson.TryRead(JobArguments.Wrap(arguments), out var json, out var error)
            ? WithinLimit(job, json.Bytes)
            : throw InvalidArguments(error);

    private static string TextOf(EnqueueJobRequest job) => string.IsNullOrWhiteSpace(job.ArgumentsJson) ? "{}" : job.ArgumentsJson;

    private static byte[] AsObject(EnqueueJobRequest job, UserJson json) => json.Bytes[0] switch
    {
        (byte)'{' => WithinLimit(job, json.Bytes),
        (byte)'n' => [.. "{}"u8],
        _ => throw ApiErrors.Invalid($"The arguments must be a JSON object, but they are {json.Outline(0)!.Describe()}. "
            + "Name each argument, as in {\"orderId\": 7}."),
    };

    private static byte[] WithinLimit(EnqueueJobRequest job, byte[] arguments) => arguments.Length <= WorkflowLimits.ArgumentsBytesMax
        ? arguments
        : throw ApiErrors.Invalid(JobArguments.DescribeTooLarge(job.Handler));

    private static RpcException InvalidArguments(DocumentError error) =>
        ApiErrors.Invalid($"arguments_json{(error.Line == 0 ? "" : $", line {error.Line}, column {error.Column}")}: {error.Message}");

    private static void ValidateHandler(EnqueueJobRequest request)
    {
        if (request.Handler.Length == 0) throw ApiErrors.Invalid("handler is missing. Specify the handler's name, such as mail:send.");
        if (!WorkerTool.Is(request.Handler))
        {
            throw ApiErrors.Invalid($"'{DocumentPath.Shorten(request.Handler)}' is not the name of a handler. Write pool:task, such as "
                + "mail:send. To run a built-in tool, submit a workflow document.");
        }

        if (request is { NeedsMajority: true, IsWorkflow: true })
            throw ApiErrors.Invalid("A workflow method cannot have the consistency 'majority'. Omit it.");
        if (request is { NeedsMajority: false, Consistency: [_, ..] other } && !other.Equals("any", StringComparison.OrdinalIgnoreCase))
            throw ApiErrors.Invalid($"'{DocumentPath.Shorten(other)}' is not a consistency: use any or majority.");
    }

    // A message shows the field's own value, because the option's value may have been clamped.
    private static JobOptionRules RulesFor(EnqueueJobRequest request) => new(
        static name => ApiNames[name],
        (name, _) => EnqueueJobRequest.Descriptor.FindFieldByName(ApiNames[name]).Accessor.GetValue(request));

    private static JobOptions OptionsOf(EnqueueJobRequest request) => new()
    {
        Key = NullIfEmpty(request.Key),
        IfKeyExists = RuleOf(request.IfKeyExists),
        Delay = DurationUnlessZero(request.DelayMs),
        At = TimeOf(request.AtUnixMs),
        MaxDelay = DurationUnlessZero(request.MaxDelayMs),
        After = NullIfEmpty(request.After),
        EvenIfFailed = request.EvenIfFailed,
        EvenIfCancelled = request.EvenIfCancelled,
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
        : unixMs is >= LikelySecondsMin and < JobEncoder.LikelySecondsMax
            ? throw ApiErrors.Invalid($"at_unix_ms ({unixMs}) is in 1970, so it is probably in seconds. Specify milliseconds.")
        : DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(0, unixMs));

    private static TimeSpan? DurationUnlessZero(long ms) => ms == 0 ? null : DurationOf(ms);

    private static TimeSpan DurationOf(long ms) => TimeSpan.FromMilliseconds(Math.Clamp(ms, -DurationMsMax, DurationMsMax));

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;
}
