using System.Text;
using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Passes a workflow's labels on to its follow-up work. They travel in an internal header, with one <c>name=value</c> on each line. Unlike
/// the labels of a definition, a header doesn't affect the workflow's ID. Workers copy the header to the jobs that a handler enqueues.
/// </summary>
internal static class InheritedLabels
{
    public const string Header = "swim-labels";

    /// <summary>
    /// The size limit for the header's value, which allows for the separators. The header doesn't count toward the limits of the other
    /// headers, so that they can't crowd it out.
    /// </summary>
    public const int BytesMax = LabelRules.BytesMax + (2 * LabelRules.CountMax);

    private static readonly byte[] HeaderBytes = Encoding.UTF8.GetBytes(Header);

    /// <summary>Returns a workflow's own labels, and the inherited labels with other names as far as the limits allow.</summary>
    public static IReadOnlyList<string> Merge(IReadOnlyList<string> own, WorkflowCells cells)
    {
        if (cells.Lineage is not null || !cells.HasOwnHeaders || !MayBeIn(cells.Headers)) return own;
        var labels = WithinLimits(own.Concat(Parse(cells.Headers)));
        labels.Sort(StringComparer.Ordinal);
        return labels;
    }

    /// <summary>Adds the labels of the sender's top-level workflow to headers, and overrides any labels with the same names.</summary>
    public static ReadOnlyMemory<byte> AddTo(ReadOnlyMemory<byte> headers, WorkflowCells? sender)
    {
        if (sender?.Root is not { Definition: { } definition } root || Merge(definition.Labels, root) is not [_, ..] all
            || !all.Any(IsInheritable))
            return headers;
        var labels = WithinLimits(all.Where(IsInheritable).Concat(Parse(headers)));
        return StepHeaders.With(headers, Header, string.Join('\n', labels)) ?? headers;
    }

    /// <summary>Returns the headers without any inherited labels.</summary>
    public static ReadOnlyMemory<byte> RemoveFrom(ReadOnlyMemory<byte> headers) =>
        MayBeIn(headers) ? StepHeaders.Without(headers, Header) : headers;

    /// <summary>Adds the sender's labels to the options of a submission. The result is null if it has neither.</summary>
    public static SubmissionOptions? AddTo(SubmissionOptions? options, WorkflowCells? sender)
    {
        var own = options?.Headers ?? default;
        var headers = AddTo(own, sender);
        return headers.Equals(own) ? options : (options ?? new SubmissionOptions()) with { Headers = headers };
    }

    // Keeps the first label with each name, as long as it fits.
    private static List<string> WithinLimits(IEnumerable<string> candidates)
    {
        var (labels, bytes) = (new List<string>(), 0);
        foreach (var label in candidates.DistinctBy(NameOf))
        {
            // The equals sign doesn't count.
            var size = Encoding.UTF8.GetByteCount(label) - 1;
            if (labels.Count == LabelRules.CountMax || bytes + size > LabelRules.BytesMax) continue;
            labels.Add(label);
            bytes += size;
        }

        return labels;
    }

    private static bool MayBeIn(ReadOnlyMemory<byte> headers) => headers.Span.IndexOf(HeaderBytes) >= 0;

    // Any client can set the header, so invalid lines are skipped.
    private static IEnumerable<string> Parse(ReadOnlyMemory<byte> headers) => !MayBeIn(headers)
        ? []
        : StepHeaders.PairsOf(headers).Where(static header => header.Key == Header).SelectMany(static header => header.Value.Split('\n'))
            .Where(static label => label.Split('=', 2) is [var name, var value] && LabelRules.IsValid(name, value) && IsInheritable(label));

    private static string NameOf(string label) => label.Split('=', 2)[0];

    // Schedules and the Hangfire adapter find their own runs by these labels.
    private static bool IsInheritable(string label) => !label.StartsWith("schedule=", StringComparison.Ordinal)
        && !label.StartsWith("declared-by=", StringComparison.Ordinal) && !label.StartsWith("hangfire-", StringComparison.Ordinal);
}
