using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>The retry settings as a document specifies them, before defaults are applied. Each is null if it isn't specified.</summary>
internal readonly record struct RetryDraft(int? MaxAttempts, TimeSpan? Backoff, TimeSpan? MaxBackoff)
{
    /// <summary>
    /// Builds the policy, with missing values from the workflow's defaults and then the language's. With a single attempt, the unused
    /// delays are reset, so that equivalent documents produce equal policies.
    /// </summary>
    public RetryPolicy WithDefaults(RetryDraft defaults)
    {
        var attempts = MaxAttempts ?? defaults.MaxAttempts ?? 1;
        if (attempts == 1) return WorkflowDefaults.NoRetry;
        var backoff = Backoff ?? defaults.Backoff ?? WorkflowDefaults.Backoff;
        var maxBackoff = MaxBackoff ?? (backoff > WorkflowDefaults.MaxBackoff ? backoff : WorkflowDefaults.MaxBackoff);
        return new RetryPolicy(attempts, backoff, maxBackoff);
    }
}

/// <summary>Reads a task's <c>retry</c> field and a workflow's <c>error_handling</c> field from a document.</summary>
internal static class RetryReader
{
    private const int DefaultJitterPercent = 50, CodesMax = 32, CodeLengthMax = 256;
    private static readonly string[] RetryFields = ["max_attempts", "backoff_ms", "max_backoff_ms", "policy", "jitter", "non_retryable"];
    private static readonly string[] ErrorHandlingFields = ["max_retries", "backoff_ms", "circuit_breaker"];

    /// <summary>Returns the fields of a workflow's <c>error_handling</c>, or null if it has none.</summary>
    public static ObjectFields? ErrorHandlingOf(ReadingContext context, ObjectFields workflow) =>
        workflow.TryGet("error_handling", out var location)
            ? ObjectFields.Of(context, location, "error_handling", ErrorHandlingFields)
            : null;

    public static RetryDraft ReadErrorHandling(ObjectFields fields)
    {
        var retries = fields.Integer("max_retries", 0, WorkflowLimits.AttemptsMax - 1);
        return new RetryDraft((int?)retries + 1, fields.Milliseconds("backoff_ms", 0, WorkflowLimits.BackoffMax), null);
    }

    public static RetryPolicy ReadRetry(ReadingContext context, LocatedNode location, RetryDraft defaults)
    {
        if (ObjectFields.Of(context, location, "retry", RetryFields) is not { } fields) return WorkflowDefaults.NoRetry;
        var attempts = fields.Integer("max_attempts", 1, WorkflowLimits.AttemptsMax);
        var backoff = fields.Milliseconds("backoff_ms", 0, WorkflowLimits.BackoffMax);
        var maxBackoff = fields.Milliseconds("max_backoff_ms", 0, WorkflowLimits.BackoffMax);
        if (maxBackoff < (backoff ?? defaults.Backoff ?? WorkflowDefaults.Backoff) && fields.TryGet("max_backoff_ms", out var field))
            context.Invalid(field, "'max_backoff_ms' is less than 'backoff_ms', the first wait: raise it or lower the other.");
        var basicPolicy = new RetryDraft((int?)attempts, backoff, maxBackoff).WithDefaults(defaults);
        var policy = basicPolicy with
        {
            Growth = fields.Choice<BackoffGrowth>("policy") ?? default,
            JitterPercent = fields.TryGet("jitter", out var jitter) ? ReadJitter(context, fields.Unquoted(jitter)) : 0,
            FinalCodes = fields.TryGet("non_retryable", out var codes) ? ReadCodes(context, codes) : "",
        };

        // `policy`, `jitter` and `non_retryable` need a newer format, so that format is required only if they have an effect.
        if (policy == basicPolicy || basicPolicy.MaxAttempts == 1) return basicPolicy;
        context.RequireFormat(DocumentFormat.FailureHandling);
        return policy;
    }

    // Accepts true, a percentage such as 20%, or a fraction such as 0.2, and returns a percentage.
    private static int ReadJitter(ReadingContext context, LocatedNode location)
    {
        if (location.Kind == DocumentKind.Boolean) return location.Node.IsTrue ? DefaultJitterPercent : 0;
        var text = location.Node.Value.Trim().Replace(',', '.');
        var (digits, factor) = text.EndsWith('%') ? (text[..^1].TrimEnd(), 1) : (text, 100);
        if (decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var share) && share <= 100m / factor)
            return (int)Math.Ceiling(share * factor);
        context.Invalid(location, "'jitter' is the part of a wait that may be left out: write true, or 0% to 100%.");
        return 0;
    }

    private static string ReadCodes(ReadingContext context, LocatedNode location)
    {
        var codes = location.Kind == DocumentKind.List ? location.Node.Items : [location.Node];
        if (codes.Count <= CodesMax && codes.All(IsCode))
            return string.Join('\n', codes.Select(static code => code.Value.ToUpperInvariant()).Distinct().Order(StringComparer.Ordinal));
        context.Invalid(location, $"'non_retryable' is a list of up to {CodesMax} error codes, as 'swim get' shows them: write "
            + "[CARD_DECLINED, TIMEOUT].");
        return "";
    }

    private static bool IsCode(DocumentNode code) => code is { Kind: DocumentKind.Text, Value.Length: > 0 and <= CodeLengthMax }
        && !code.Value.Any(static character => char.IsControl(character) || character == ',');
}
