using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// The searchable parts of a workflow. None of them ever changes, so another thread can look for a search's text in them.
/// </summary>
internal readonly record struct SearchCandidate(
    ListPlace Position, string Name, IReadOnlyList<string> Labels, string Key, ReadOnlyMemory<byte> Headers)
{
    /// <summary>The size of the stored data that was read for this candidate.</summary>
    public int StoredBytes => Input.Length + Headers.Length;

    // The first chunk of the input. It isn't masked yet, because that is too slow for the state thread.
    private ReadOnlyMemory<byte> Input { get; init; }

    private string SensitivePaths { get; init; } = "";

    public static SearchCandidate Of(ListPlace position, WorkflowCells cells, RunSummary run)
    {
        var candidate = new SearchCandidate(position, run.Name, run.Facts?.Labels ?? [], "", default);

        // Lists show neither the key nor the input of a child workflow.
        if (cells.Lineage is not null) return candidate;
        var submission = cells.PeekSubmission()!;
        return candidate with
        {
            Key = RunBriefs.UserKeyOf(submission),
            Input = cells.FirstChunkOf(submission.Input) ?? default,
            SensitivePaths = RunMasks.PathsOf(cells),
            Headers = submission.Options?.Headers ?? default,
        };
    }

    /// <summary>
    /// Returns the key, input and headers of a top-level workflow from the sorted cells of its archive entry, or nothing if it isn't there.
    /// </summary>
    public static IEnumerable<SearchCandidate> InArchiveEntry(ListPlace position, IEnumerable<Cell> cells)
    {
        DefinitionValue? submission = null;
        foreach (var cell in cells.Where(cell => cell.Key.Workflow == position.Id))
        {
            if (cell.Key.Kind == CellKind.Definition) submission ??= CellPayloads.Definition(cell);
            if (submission?.Input is not { } input) continue;
            if (input.ChunkCount > 0 && (cell.Key.Kind != CellKind.Chunk || cell.Key.Subkey != input.KeyOf(0))) continue;
            var headers = submission.Options?.Headers ?? default;
            yield return new SearchCandidate(position, "", [], RunBriefs.UserKeyOf(submission), headers)
            {
                Input = input.ChunkCount > 0 ? cell.Payload : input.Inline,
                SensitivePaths = RunMasks.PathsIn(headers),
            };
            yield break;
        }
    }

    /// <summary>Returns the <see cref="SearchableValues"/> that the workflow's summary doesn't contain.</summary>
    public string ValuesBeyond(string inputSummary) => SearchableValues.Of(MaskInput(), Headers.Span, inputSummary);

    public bool Matches(TextMatcher text)
    {
        if (SensitivePaths.Length == 0 && !text.MayBeInJson(Input.Span) && !text.MayBeInJson(Headers.Span))
            return text.Matches(Name, Key, Labels, "", "");
        var input = MaskInput();
        var summary = InputSummary.Of(input);
        return text.Matches(Name, Key, Labels, summary, SearchableValues.Of(input, Headers.Span, summary));
    }

    private ReadOnlySpan<byte> MaskInput() => SensitiveMask.Of(SensitivePaths, []) is { } mask ? mask.HideInJson(Input.Span) : Input.Span;
}
