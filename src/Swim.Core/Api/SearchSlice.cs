using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Collects the workflows in memory that one request of a text search examines. Only the state thread can read cells, so this scan applies
/// the list's other filters and takes references to the searchable data, and leaves parsing and comparing to another thread. It skips the
/// workflows whose stored bytes rule out a match, because checking those is cheaper than decoding them.
/// </summary>
internal sealed class SearchSlice(WorkflowLister lister, ListCommand list, BucketSet served, int candidatesMax) : IRunScan
{
    // Searching an input parses it, so the size of the inputs is limited too.
    private const int InputBytesMax = 2 << 20;

    // Checking stored bytes is at least this many times faster than parsing them.
    private const int CheckSpeedup = 8;

    private readonly TextMatcher _text = new(list.Text);
    private readonly byte[] _buffer = new byte[PayloadDelta.LengthMax];
    private readonly List<DerivedRun> _runs = [];
    private readonly List<SearchCandidate> _candidates = [];
    private long _inputBytes;
    private int _examined;

    public IReadOnlyList<SearchCandidate> Candidates => _candidates;

    /// <summary>The position of the last workflow that was visited.</summary>
    public ListPlace Last { get; private set; }

    /// <summary>True if the scan has stopped because it has examined as many workflows as one request may.</summary>
    public bool IsFull => _examined >= candidatesMax || _inputBytes >= InputBytesMax;

    public bool Visit(ListPlace position, DerivedRun run)
    {
        if (position.Created.PhysicalMs < list.Search?.SinceUnixMs) return false;
        Last = position;
        if (!served.Contains(run.Cells.Bucket) || run.Summary is not { } summary || !lister.Matches(list, position, run.Cells, summary))
            return true;
        _examined++;
        if (!MayMatch(run.Cells, summary)) return !IsFull;
        var candidate = SearchCandidate.Of(position, run.Cells, summary);
        _runs.Add(run);
        _candidates.Add(candidate);
        _inputBytes += candidate.StoredBytes;
        return !IsFull;
    }

    /// <summary>
    /// Builds the page for the candidates with these indexes. Returns null if one of them has left memory since the scan, because it was
    /// deleted or archived.
    /// </summary>
    public Listed? PageOf(IReadOnlyList<int> matches, BucketSet missing)
    {
        if (matches.Any(index => _runs[index].IsRemoved)) return null;
        var page = lister.BeginPage(list, served, missing);
        foreach (var index in matches)
        {
            if (!page.Visit(_candidates[index].Position, _runs[index])) break;
        }

        return page.Result;
    }

    private bool MayMatch(WorkflowCells cells, RunSummary run)
    {
        var submission = cells.PeekInlineSubmission(_buffer);
        _inputBytes += submission.Length / CheckSpeedup;
        return submission.IsEmpty || RunMasks.MayHavePaths(cells, submission) || _text.MayBeInJson(submission)
            || _text.Matches(run.Name, "", run.Facts?.Labels ?? [], "", "");
    }
}
