using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>
/// Validates and converts the options that a submission has besides its document: its key policy, the workflow that it waits for, its
/// headers and its failure handler.
/// </summary>
internal static class JobMapping
{
    private const int AliasesMax = 64;
    private const int HeadersMax = SubmissionOptions.HeadersMax;
    private const int DelayDaysMax = 3_650;
    private const int HeaderNameLengthMax = 128;

    // JSON needs six bytes for a control character, so thousands of them would leave no room for inherited labels.
    private const int HeaderControlCharactersMax = 1_024;

    /// <summary>Returns the options of a submission, or null if it has none.</summary>
    public static SubmissionOptions? OptionsOf(ISubmitRequest request, ApiCall? caller)
    {
        var policy = PolicyOf(request);
        // Replacing stops the job that has the key, whoever enqueued it.
        if (policy == KeyPolicy.Replace) caller?.RequireAction(ActionGrants.Cancel);
        var call = request.CallId.Length > 0 ? CallOf(request.CallId) : default;
        var after = ParentOf(request);
        CheckMaxDelay(request.MaxDelayMs, policy);
        var options = OptionsOf(request.Headers, request.FailureHandler, caller);
        var isKeyGuarded = request is { KeyIsCustom: true, IdempotencyKey.Length: > 0 } && policy == KeyPolicy.Once;
        if (policy == KeyPolicy.Once && call == default && after is null && !isKeyGuarded) return options;
        return (options ?? new SubmissionOptions()) with
        {
            Policy = policy,
            Call = call,
            After = after,
            EvenIfFailed = request.EvenIfFailed,
            EvenIfCancelled = request.EvenIfCancelled,
            MaxDelayMs = request.MaxDelayMs,
            IsKeyGuarded = isKeyGuarded,
        };
    }

    /// <summary>Returns the options that a schedule can also have, or null if there are none.</summary>
    public static SubmissionOptions? OptionsOf(IReadOnlyDictionary<string, string> headers, string failureHandler, ApiCall? caller)
    {
        if (failureHandler.Length == 0) return headers.Count == 0 ? null : new SubmissionOptions { Headers = JsonOf(headers) };
        if (!WorkerTool.Is(failureHandler))
            throw ApiErrors.Invalid($"failure_handler '{DocumentPath.Shorten(failureHandler)}' is no tool of a worker: write pool:task.");
        caller?.RequireTools([failureHandler]);
        return new SubmissionOptions { Headers = JsonOf(headers), FailureHandler = failureHandler };
    }

    public static IReadOnlyList<string> AliasesOf(IReadOnlyList<string> aliases)
    {
        if (aliases.Count == 0) return [];
        if (aliases.Count > AliasesMax) throw ApiErrors.Invalid($"There are {aliases.Count} aliases; the limit is {AliasesMax}.");
        foreach (var alias in aliases) RequestText.Check("Each of aliases", alias);
        return [.. aliases];
    }

    public static WorkflowId? OriginOf(ISubmitRequest request)
    {
        // No handler waits for an outbox row, so its origin matters only for the cancellation of a reusable key.
        if (request is { EnqueuedBy: "" } or { FromOutbox: true, HasKeyRule: false }) return null;
        return WorkflowId.TryParse(request.EnqueuedBy, out var origin)
            ? origin
            : throw ApiErrors.Invalid("enqueued_by must be the 32 hexadecimal digits of a workflow's ID, or empty.");
    }

    /// <summary>Parses a call ID, which orders the calls that use the same job key.</summary>
    public static CallId CallOf(string text) => CallId.TryParse(text, out var call) ? call : throw ApiErrors.Invalid(
        "call_id must be 32 hexadecimal digits: 16 for the microseconds since 1970, and 16 random ones. Leave it empty to have one drawn.");

    /// <summary>Parses stored headers. Malformed data, which no node would have written, yields no headers.</summary>
    public static Dictionary<string, string> HeadersOf(ReadOnlyMemory<byte> json)
    {
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        AddHeaders(headers, json);
        return headers;
    }

    /// <summary>Adds what <see cref="HeadersOf"/> would return.</summary>
    public static void AddHeaders(IDictionary<string, string> headers, ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty || JsonDocumentReader.Read(json.Span).Root is not { } root) return;
        foreach (var member in root.Members)
        {
            if (member.Value.Kind == DocumentKind.Text) headers[member.Name] = member.Value.Value;
        }
    }

    // Header names are case-sensitive, but ignoring `Swim-Sensitive` would reveal the values that it lists.
    private static KeyValuePair<string, string>[] NormalizeSensitiveHeader(KeyValuePair<string, string>[] headers)
    {
        if (!Array.Exists(headers, static header => IsSensitive(header) && header.Key != SensitivePaths.Header)) return headers;
        var lists = headers.Where(IsSensitive).Select(static header => header.Value).Order(StringComparer.Ordinal);
        return [.. headers.Where(static header => !IsSensitive(header)), new(SensitivePaths.Header, string.Join(',', lists))];

        static bool IsSensitive(KeyValuePair<string, string> header) =>
            header.Key.Equals(SensitivePaths.Header, StringComparison.OrdinalIgnoreCase);
    }

    private static KeyPolicy PolicyOf(ISubmitRequest request)
    {
        var policy = request.IfKeyExists switch
        {
            IfKeyExists.Unspecified or IfKeyExists.Once => KeyPolicy.Once,
            IfKeyExists.SkipWhileOpen => KeyPolicy.SkipWhileOpen,
            IfKeyExists.SkipUntilStarted => KeyPolicy.SkipUntilStarted,
            IfKeyExists.Replace => KeyPolicy.Replace,
            var unknown => throw ApiErrors.Invalid($"if_key_exists {(int)unknown} is not known to this version."),
        };
        if (request.IdempotencyKey.Length == 0 && (policy != KeyPolicy.Once || request.CallId.Length > 0))
            throw ApiErrors.Invalid("if_key_exists and call_id need an idempotency_key: give the key that they are about.");
        if (policy != KeyPolicy.Once && request.After.Length > 0)
            throw ApiErrors.Invalid("after cannot be combined with if_key_exists. Give the continuation a plain key, or none.");
        return policy;
    }

    private static void CheckMaxDelay(long delayMs, KeyPolicy policy)
    {
        if (delayMs is < 0 or > DelayDaysMax * TimeSpan.MillisecondsPerDay)
            throw ApiErrors.Invalid($"max_delay_ms ({delayMs}) must be from 0 to {DelayDaysMax} days.");
        if (delayMs > 0 && policy != KeyPolicy.Replace)
            throw ApiErrors.Invalid("max_delay_ms limits a debounce, so it needs a key and the rule 'replace' in if_key_exists.");
    }

    private static WorkflowId? ParentOf(ISubmitRequest request)
    {
        if (request is { After: "", EvenIfCancelled: true })
            throw ApiErrors.Invalid("even_if_cancelled needs after: name the workflow to wait for.");
        if (request.After.Length == 0)
            return request.EvenIfFailed ? throw ApiErrors.Invalid("even_if_failed needs after: name the workflow to wait for.") : null;
        return WorkflowId.TryParse(request.After, out var parent) && parent != default
            ? parent
            : throw ApiErrors.Invalid(
                "after must be the 32 hexadecimal digits of a workflow's ID. To find one by its key, use FindWorkflow.");
    }

    /// <summary>Validates headers, and encodes them for storage.</summary>
    public static byte[] JsonOf(IReadOnlyDictionary<string, string> headers)
    {
        if (headers.Count == 0) return [];
        var pairs = NormalizeSensitiveHeader([.. headers]);
        if (StepHeaders.Encode(pairs) is not { } json)
        {
            var bytes = pairs.Sum(static header => (long)Encoding.UTF8.GetByteCount(header.Key) + Encoding.UTF8.GetByteCount(header.Value));
            throw ApiErrors.Invalid($"There are {headers.Count} headers of {bytes} bytes; the limit is {HeadersMax} headers of "
                + $"{SubmissionOptions.HeaderBytesMax} bytes together. Pass large values as arguments.");
        }

        if (json.Length > HeaderControlCharactersMax
            && pairs.Sum(static header => header.Value.Count(char.IsControl)) > HeaderControlCharactersMax)
            throw ApiErrors.Invalid($"Headers can have {HeaderControlCharactersMax} control characters. Encode binary values as Base64.");
        if (Array.Find(pairs, static header => !IsHeaderName(header.Key)).Key is { } invalidName)
            throw ApiErrors.Invalid(
                $"The header '{DocumentPath.Shorten(invalidName)}' needs a name of 1 to {HeaderNameLengthMax} characters in one line.");
        return json;
    }

    private static bool IsHeaderName(string name) => name.Length is > 0 and <= HeaderNameLengthMax && !ControlCharacters.AreIn(name);
}
