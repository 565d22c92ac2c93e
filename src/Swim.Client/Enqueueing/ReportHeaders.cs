namespace Swim.Client.Enqueueing;

/// <summary>The headers that control failure reports. Design: docs/internals/jobs.md.</summary>
internal static class ReportHeaders
{
    /// <summary>Marks work that descends from a failure report, and therefore must not cause another one.</summary>
    public const string Descendant = "swim-from-report";

    /// <summary>Tells the node the failure handler's concurrency limit, as <c>MAX NAME</c> or <c>MAX NAME MEMBER</c>.</summary>
    public const string Limit = "swim-report-limit";

    /// <summary>Removes these headers, so that handlers neither see nor copy them.</summary>
    public static IReadOnlyDictionary<string, string> Strip(IReadOnlyDictionary<string, string> headers) =>
        headers.ContainsKey(Descendant) || headers.ContainsKey(Limit)
            ? headers.Where(static header => header.Key is not (Descendant or Limit)).ToDictionary()
            : headers;

    /// <summary>Returns the value of <see cref="Limit"/>, or null if there is no limit. The member <c>*</c> is the whole failure.</summary>
    public static string? LimitOf(SwimTaskAttribute handler)
    {
        if (handler.Concurrency <= 0) return null;
        var member = handler.LimitInput is null ? handler.ConcurrencyBy?.ToLowerInvariant() : "*";
        return FormattableString.Invariant($"{handler.Concurrency} {handler.LimitName} {member}").TrimEnd();
    }
}
