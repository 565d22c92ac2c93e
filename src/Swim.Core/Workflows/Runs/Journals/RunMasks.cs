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
    // How much is examined besides the input of the top-level workflow, so that the cost doesn't grow with the size of a run.
    private const int SourcesMax = 256;
    private const int SourceBytesMax = 64 << 10;

    /// <summary>
    /// Returns a mask that knows only the start of the top-level workflow's input, so that a list can afford one for each row. Returns null
    /// if nothing is marked. <paramref name="headers"/> are those of a signal, if one is shown.
    /// </summary>
    public static SensitiveMask? Of(WorkflowCells cells, ReadOnlyMemory<byte> headers = default, string morePaths = "")
    {
        var paths = SensitivePaths.Union(SensitivePaths.Union(PathsOf(cells), PathsIn(headers)), morePaths);
        return paths.Length == 0 ? null : SensitiveMask.OfStart(paths, RootInputOf(cells).Span);
    }

    /// <summary>Returns a mask that knows the values in <see cref="ValuesOf"/>, or null if nothing is marked.</summary>
    public static SensitiveMask? OfAllValues(WorkflowCells cells) =>
        PathsOf(cells) is { Length: > 0 } paths ? SensitiveMask.Of(paths, ValuesOf(cells)) : null;

    /// <summary>
    /// Returns a JSON array of the inputs, results and signals that a workflow's tasks may have seen. It ends with the first chunk of the
    /// top-level workflow's input, so it is truncated if that input is larger.
    /// </summary>
    public static byte[] ValuesOf(WorkflowCells cells)
    {
        var json = new ArrayBufferWriter<byte>();
        json.Write("["u8);
        foreach (var source in cells.SelfAndAncestors().SelectMany(SourcesOf).Take(SourcesMax))
        {
            if (source is not { IsEmpty: false } value || json.WrittenCount + value.Length > SourceBytesMax) continue;
            json.Write(value.Span);
            json.Write(","u8);
        }

        json.Write(RootInputOf(cells).Span);
        json.Write(" "u8);
        cells.OwningBucket!.Budget.Spend(json.WrittenCount);
        return json.WrittenSpan.ToArray();
    }

    /// <summary>Returns the paths that workers have declared for a handler.</summary>
    public static string DeclaredFor(WorkflowCells cells, string tool) => cells.OwningBucket!.Resources.Marks?.Current.Of(tool) ?? "";

    /// <summary>Returns the paths of a workflow and of its first descendants, whose handlers may mark results that it shows.</summary>
    public static string PathsWithDescendants(WorkflowCells cells) => cells.OwningBucket!.Resources.Marks is { Current.Count: > 0 }
        ? DescendantsOf(cells).Take(SourcesMax).Select(OwnPathsOf).Aggregate(PathsOf(cells), SensitivePaths.Union)
        : PathsOf(cells);

    /// <summary>Masks a failure's message, which may have been stored before the run had its marks.</summary>
    [return: NotNullIfNotNull(nameof(failure))]
    public static RunFailure? Hide(WorkflowCells cells, RunFailure? failure) =>
        failure is not null && Of(cells) is { } mask ? failure with { Message = mask.HideInText(failure.Message) } : failure;

    /// <summary>Masks the messages of errors. It builds the mask only if there is a message.</summary>
    public static IEnumerable<(string Code, string Message)> Hide(WorkflowCells cells, IEnumerable<(string Code, string Message)> errors)
    {
        SensitiveMask? mask = null;
        var isBuilt = false;
        foreach (var (code, message) in errors)
        {
            if (!isBuilt && message.Length > 0) (mask, isBuilt) = (Of(cells), true);
            yield return (code, mask?.HideInText(message) ?? message);
        }
    }

    public static string PathsOf(WorkflowCells cells)
    {
        var paths = "";
        for (var run = cells; run is not null; run = run.Parent) paths = SensitivePaths.Union(paths, OwnPathsOf(run));
        return paths;
    }

    /// <summary>Returns the first chunk of the top-level workflow's input.</summary>
    public static ReadOnlyMemory<byte> RootInputOf(WorkflowCells cells) =>
        cells.Root is { } root && root.PeekSubmission() is { } submission ? root.FirstChunkOf(submission.Input) ?? default : default;

    /// <summary>Returns the sensitive paths in encoded headers.</summary>
    public static string PathsIn(ReadOnlyMemory<byte> headers) => headers.Span.IndexOf("\"swim-sensitive\""u8) < 0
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

    private static IEnumerable<WorkflowCells> DescendantsOf(WorkflowCells cells) => cells.OfKind(CellKind.Status)
        .Where(static cell => cell.Status.IsControl).Select(cell => cells.ChildOf((int)cell.Key.Subkey.A)).OfType<WorkflowCells>()
        .Concat(cells.StepChildren()).SelectMany(static child => DescendantsOf(child).Prepend(child));

    // A value that is larger than a chunk is left out.
    private static IEnumerable<ReadOnlyMemory<byte>?> SourcesOf(WorkflowCells run)
    {
        if (run.Lineage is not null) yield return SmallInputOf(run);
        foreach (var result in SmallResultsOf(run)) yield return result;
        foreach (var cell in run.OfKind(CellKind.Event)) yield return CellPayloads.Read(cell, EventValue.Read).Payload;
        foreach (var step in run.StepChildren())
        {
            yield return SmallInputOf(step);
            foreach (var result in SmallResultsOf(step)) yield return result;
        }
    }

    private static ReadOnlyMemory<byte>? SmallInputOf(WorkflowCells run) => run.PeekSubmission()?.Input.ChunkCount <= 1 ? run.Input : null;

    private static IEnumerable<ReadOnlyMemory<byte>?> SmallResultsOf(WorkflowCells run) => run.OfKind(CellKind.Result)
        .Select(static cell => RunPayloads.Result(cell).Output).Select(output => output.ChunkCount <= 1 ? run.BytesOf(output) : null);
}
