using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines what to mask in a workflow. The sensitive paths come from the headers, the journals and the handlers of the workflow and its
/// ancestors. See docs/guide/sensitive-data.md.
/// </summary>
internal static class RunMasks
{
    // How much is examined, so that the cost doesn't grow with the size of a run. The quick limit is for every task and listed row.
    private const int BytesMax = 4 << 20;
    private const int QuickBytesMax = 128 << 10;

    // What each input, result or signal costs in addition to its size.
    private const int SourceBytes = 256;

    private const int DescendantsMax = 1_024;

    private static ReadOnlySpan<byte> QuotedHeader => "\"swim-sensitive\""u8;

    /// <summary>
    /// Returns a mask for JSON that knows no values yet, or null if nothing is marked. It doesn't find copies of the run's other values.
    /// <paramref name="headers"/> are those of a signal, if one is shown.
    /// </summary>
    public static SensitiveMask? Of(WorkflowCells cells, ReadOnlyMemory<byte> headers = default, string morePaths = "") =>
        SensitiveMask.Of(SensitivePaths.Union(SensitivePaths.Union(PathsOf(cells), PathsIn(headers)), morePaths), []);

    /// <summary>
    /// Returns a mask for any text of a workflow, or null if nothing is marked. It withholds all text if the run is too large to examine.
    /// </summary>
    public static SensitiveMask? OfAllValues(WorkflowCells cells)
    {
        if (PathsOf(cells) is not { Length: > 0 } paths) return null;

        // A step that calls a handler can quote only its own arguments.
        if (cells is { Lineage: not null, Definition.Kind: WorkflowKind.Job, Submission.Input.Length: <= QuickBytesMax, Input: { } input })
            return OfStep(cells, paths, input.Span);
        return MaskOf(paths, ValuesOf(cells, paths, BytesMax));
    }

    /// <summary>Like <see cref="OfAllValues"/>, but cheap enough for every task, so it gives up on smaller runs.</summary>
    public static SensitiveMask? OfSmallRun(WorkflowCells cells) =>
        PathsOf(cells) is { Length: > 0 } paths ? MaskOf(paths, ValuesOf(cells, paths, QuickBytesMax)) : null;

    /// <summary>
    /// Returns a mask for the text of a step with these arguments. If the run has too many values to tell which arguments are copies of
    /// marked ones, all of them count as marked.
    /// </summary>
    public static SensitiveMask OfStep(WorkflowCells cells, string paths, ReadOnlySpan<byte> arguments) =>
        ValuesOf(cells, paths, QuickBytesMax) is { } values && SensitiveMask.Of(paths, values) is { IsIncomplete: false } mask
            ? mask.WithValuesIn(arguments)
            : SensitiveMask.Of(paths, [])!.WithAllValuesIn(arguments);

    /// <summary>
    /// Returns a JSON array of the inputs, results and signals that a workflow or its descendants may have seen, and that may have marked
    /// members. Returns null if the run is too large to examine, or if some of them haven't arrived.
    /// </summary>
    public static byte[]? ValuesWithDescendants(WorkflowCells cells, string paths, int bytesMax = BytesMax) => ValuesIn(
        cells.SelfAndAncestors().Skip(1).SelectMany(SourcesOf).Concat(DescendantsOf(cells).Prepend(cells).SelectMany(OwnSourcesOf)),
        cells, paths, bytesMax);

    /// <summary>Returns the paths that workers have declared for a handler.</summary>
    public static string DeclaredFor(WorkflowCells cells, string tool) => cells.OwningBucket!.Resources.Marks?.Current.Of(tool) ?? "";

    /// <summary>
    /// Returns the paths of a workflow and of its descendants, whose handlers may mark results that it shows. If there are too many
    /// descendants to visit, the paths of all handlers stand in for those of the rest.
    /// </summary>
    public static string PathsWithDescendants(WorkflowCells cells)
    {
        if (cells.OwningBucket!.Resources.Marks?.Current is not { Count: > 0 } marks) return PathsOf(cells);
        var lists = DescendantsOf(cells).Take(DescendantsMax + 1).Select(OwnPathsOf).ToList();
        if (lists.Count > DescendantsMax) lists.Add(marks.AllPaths);
        return lists.Distinct().Aggregate(PathsOf(cells), SensitivePaths.Union);
    }

    /// <summary>Masks a failure's message, which may have been stored before the run had its marks.</summary>
    [return: NotNullIfNotNull(nameof(failure))]
    public static RunFailure? Hide(WorkflowCells cells, RunFailure? failure) =>
        failure is not null && OfStoredErrors(cells) is { } mask ? failure with { Message = mask.HideInText(failure.Message) } : failure;

    /// <summary>Masks the messages of errors. It builds the mask only if there is a message.</summary>
    public static IEnumerable<(string Code, string Message)> Hide(WorkflowCells cells, IEnumerable<(string Code, string Message)> errors)
    {
        SensitiveMask? mask = null;
        var isBuilt = false;
        foreach (var (code, message) in errors)
        {
            if (!isBuilt && message.Length > 0) (mask, isBuilt) = (OfStoredErrors(cells), true);
            yield return (code, mask?.HideInText(message) ?? message);
        }
    }

    public static string PathsOf(WorkflowCells cells)
    {
        var paths = "";
        for (var run = cells; run is not null; run = run.Parent) paths = SensitivePaths.Union(paths, OwnPathsOf(run));
        return paths;
    }

    /// <summary>Returns false if <see cref="PathsOf"/> is certainly empty, without decoding the workflow's submission.</summary>
    public static bool MayHavePaths(WorkflowCells cells, ReadOnlySpan<byte> submission) => cells.Lineage is not null
        || cells.HasCommittedEntry || cells.OwningBucket!.Resources.Marks?.Current.Count > 0 || submission.IndexOf(QuotedHeader) >= 0;

    /// <summary>Returns the sensitive paths in encoded headers.</summary>
    public static string PathsIn(ReadOnlyMemory<byte> headers) => headers.Span.IndexOf(QuotedHeader) < 0
        ? ""
        : JsonDocumentReader.Read(headers.Span).Root?.Members
            .Where(static header => header.Name == SensitivePaths.Header).Select(static header => header.Value.Value)
            .FirstOrDefault() ?? "";

    private static string OwnPathsOf(WorkflowCells run)
    {
        var declared = run.OwningBucket!.Resources.Marks?.PathsOf(run) ?? "";
        var paths = SensitivePaths.Union(PathsIn(run.PeekSubmission()?.Options?.Headers ?? default), declared);

        // The first test keeps a listed job from deriving its state.
        return (run.HasCommittedEntry || run.Lineage is not null) && run.IsComplete && run.Method is { } method
            ? SensitivePaths.Union(paths, method.Journal.Sensitive)
            : paths;
    }

    private static IEnumerable<WorkflowCells> DescendantsOf(WorkflowCells cells) => DerivedRun.Of(cells).IsIdleJob
        ? []
        : cells.OfKind(CellKind.Status)
            .Where(static cell => cell.Status.IsControl).Select(cell => cells.ChildOf((int)cell.Key.Subkey.A)).OfType<WorkflowCells>()
            .Concat(cells.StepChildren()).SelectMany(static child => DescendantsOf(child).Prepend(child));

    // A list calls this for each failed row, so it withholds the messages of a run that isn't small.
    private static SensitiveMask? OfStoredErrors(WorkflowCells cells) =>
        PathsWithDescendants(cells) is { Length: > 0 } paths ? MaskOf(paths, ValuesWithDescendants(cells, paths, QuickBytesMax)) : null;

    private static SensitiveMask MaskOf(string paths, byte[]? values) =>
        values is null ? SensitiveMask.Everything : SensitiveMask.Of(paths, values)!;

    // Returns the values that a workflow's own tasks may have seen.
    private static byte[]? ValuesOf(WorkflowCells cells, string paths, int bytesMax) =>
        ValuesIn(cells.SelfAndAncestors().SelectMany(SourcesOf), cells, paths, bytesMax);

    private static byte[]? ValuesIn(IEnumerable<Source> sources, WorkflowCells cells, string paths, int bytesMax)
    {
        var (json, mask, examined, isComplete) = (new ArrayBufferWriter<byte>(), SensitiveMask.Of(paths, [])!, 0L, true);
        json.Write("["u8);
        foreach (var (length, read) in sources)
        {
            if (examined + SourceBytes + length > bytesMax || read() is not { } value)
            {
                isComplete = false;
                break;
            }

            examined += SourceBytes + length;
            if (value.IsEmpty || !mask.MayMatchIn(value.Span)) continue;
            json.Write(value.Span);
            json.Write(","u8);
        }

        json.Write("null]"u8);
        cells.OwningBucket!.Budget.Spend(examined);
        return isComplete ? json.WrittenSpan.ToArray() : null;
    }

    private static IEnumerable<Source> SourcesOf(WorkflowCells run) =>
        OwnSourcesOf(run).Concat(run.StepChildren().SelectMany(InputAndResultsOf));

    private static IEnumerable<Source> OwnSourcesOf(WorkflowCells run)
    {
        foreach (var source in InputAndResultsOf(run)) yield return source;
        foreach (var cell in run.OfKind(CellKind.Event))
            yield return new(cell.Payload.Length, () => CellPayloads.Read(cell, EventValue.Read).Payload);
    }

    private static IEnumerable<Source> InputAndResultsOf(WorkflowCells run)
    {
        if (run.PeekSubmission()?.Input is { } input) yield return new(input.Length, () => run.BytesOf(input));
        foreach (var output in run.OfKind(CellKind.Result).Select(static cell => RunPayloads.Result(cell).Output))
            yield return new(output.Length, () => run.BytesOf(output));
    }

    // A JSON value, which is read only if it is within the limit.
    private readonly record struct Source(int Length, Func<ReadOnlyMemory<byte>?> Read);
}
