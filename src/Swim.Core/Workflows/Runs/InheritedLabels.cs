using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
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

    // Error: TOO_MANY_LABELS (request)
    // Status: 400, `FAILED_PRECONDITION`
    // Remedy: Remove or shorten labels of the new run, or of the run that it inherits from.
    /// <summary>A run's own labels and those that it inherits exceed the limits together.</summary>
    public const string TooManyCode = "TOO_MANY_LABELS";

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
        if (InheritableOf(sender) is not [_, ..] inherited) return headers;
        var labels = WithinLimits(inherited.Concat(Parse(headers)));
        return StepHeaders.With(headers, Header, string.Join('\n', labels)) ?? headers;
    }

    /// <summary>Rejects a submission that would lose an inherited label, because an erasure by that label would then miss it.</summary>
    public static Refused? Validate(SubmitCommand submit, CellStore store)
    {
        if (submit.Options is not { } options || (options.After is null && !MayBeIn(options.Headers))) return null;
        if (!store.System.Level.IsActive(ClusterVersion.V7)) return null;
        var ofParent = InheritableOf(options.After is { } parent ? store.Find(parent) : null);
        var inherited = ofParent.Concat(Parse(options.Headers)).DistinctBy(NameOf).ToList();
        if (inherited.Count == 0) return null;
        var all = (store.ParseDefinition(submit.Definition)?.Labels ?? []).Concat(inherited).DistinctBy(NameOf).ToList();
        return WithinLimits(all).Count == all.Count ? null : new Refused(
            RefusalReason.FailedPrecondition, TooManyCode,
            $"A workflow can have {LabelRules.CountMax} labels of {LabelRules.BytesMax} bytes together, and this one also inherits "
            + $"{inherited.Count} from the work that it follows. Remove or shorten some.");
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

    private static string[] InheritableOf(WorkflowCells? sender) =>
        sender?.Root is { Definition: { } definition } root && Merge(definition.Labels, root) is [_, ..] all
            ? [.. all.Where(IsInheritable)]
            : [];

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
