namespace Swim.Client.Enqueueing;

/// <summary>
/// Defines the internal headers that control failure reports. A failure report is the job that calls the application's failure handler when
/// another job has failed permanently. See docs/internals/jobs.md.
/// </summary>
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

    /// <summary>
    /// Returns the value for the <see cref="Limit"/> header, or null if the handler has no limit. The member <c>*</c> means that the limit
    /// is keyed by the whole <c>JobFailure</c>.
    /// </summary>
    public static string? LimitOf(SwimTaskAttribute handler)
    {
        if (handler.Concurrency <= 0) return null;
        var member = handler.LimitInput is null ? handler.ConcurrencyBy?.ToLowerInvariant() : "*";
        return FormattableString.Invariant($"{handler.Concurrency} {handler.LimitName} {member}").TrimEnd();
    }
}
