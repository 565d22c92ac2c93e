using System.Diagnostics.CodeAnalysis;
using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines what to mask when a workflow is displayed. The sensitive paths come from the headers and the journals of the workflow and its
/// ancestors, and the sensitive values from the input of the top-level workflow. See docs/guide/sensitive-data.md.
/// </summary>
internal static class RunMasks
{
    /// <summary>Returns null if nothing is marked. <paramref name="headers"/> are those of a signal, if one is shown.</summary>
    public static SensitiveMask? Of(WorkflowCells cells, ReadOnlyMemory<byte> headers = default)
    {
        var paths = SensitivePaths.Union(PathsOf(cells), PathsIn(headers));
        return paths.Length == 0 ? null : SensitiveMask.OfStart(paths, RootInputOf(cells).Span);
    }

    /// <summary>Masks a failure's message. A worker can't mask a value that its task received in an unmarked argument.</summary>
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
        for (var run = cells; run is not null; run = run.Parent)
        {
            paths = SensitivePaths.Union(paths, PathsIn(run.PeekSubmission()?.Options?.Headers ?? default));

            // The first test keeps a listed job from deriving its state.
            if ((run.HasCommittedEntry || run.Lineage is not null) && run.IsComplete && run.Method is { } method)
                paths = SensitivePaths.Union(paths, method.Journal.Sensitive);
        }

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
}
