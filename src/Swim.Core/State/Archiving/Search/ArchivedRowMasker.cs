using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Masks a row of a history file that was written before the node knew all of today's <see cref="DeclaredMarks"/>. A row doesn't name its
/// workflow's handlers, so the archive entry is read. One instance serves one background job.
/// </summary>
internal sealed class ArchivedRowMasker(HistoryDisk disk, DeclaredMarks marks)
{
    // If an entry has more values than this, its messages are withheld.
    private const int ValueBytesMax = 4 << 20;

    private readonly Dictionary<ulong, string> _pathsByDefinition = [];

    /// <summary>Returns <paramref name="details"/> itself if no mark can be missing from it.</summary>
    public RowDetails Hide(HistoryFile file, in HistoryRow row, RowDetails details)
    {
        if (marks.Count == 0 || details.MarksFingerprint == marks.Fingerprint) return details;
        var id = row.ListPosition.Id;
        var hasErrors = details.Failure is not null || details.Errors.Count > 0 || details.Waiting?.Retry is not null;

        // An error can quote a value of any workflow in the tree, whereas the input needs only the row's own workflow.
        var members = disk.Scan(
            new ArchiveAddress(row.Bucket, file, row.EntryOrdinal),
            (cells, _) => Read(
                hasErrors ? cells : cells.SkipWhile(cell => cell.Key.Workflow != id).TakeWhile(cell => cell.Key.Workflow == id)));
        if (members?.Find(member => member.Id == id) is not { } own)
            return HideErrors(WithInput(details, "", ""), SensitiveMask.Everything);
        if (members.TrueForAll(static member => member.Declared.Length == 0)) return details;
        if (!row.Kind.IsChild && own.Declared.Length > 0) details = HideInput(details, own);
        return hasErrors ? HideErrors(details, MaskOf(members)) : details;
    }

    private static RowDetails HideInput(RowDetails details, Member own)
    {
        var masked = WithPaths(own.Paths);

        // The marks in a method's journal aren't known here. If they may have masked something, all values are masked.
        var mayRevealMore = own.HasJournal && (masked.Brief?.Input, masked.Values) != (details.Brief?.Input, details.Values)
            && (details.Brief?.Input + details.Values).Contains(SensitiveCopies.Placeholder, StringComparison.Ordinal);
        return mayRevealMore ? WithPaths(SensitivePaths.All) : masked;

        RowDetails WithPaths(string paths)
        {
            var input = SensitiveMask.Of(paths, [])!.HideInJson(own.Input.Span);
            var summary = InputSummary.Of(input);
            return WithInput(details, summary, SearchableValues.Of(input, own.Headers.Span, summary));
        }
    }

    private static RowDetails WithInput(RowDetails details, string summary, string values) =>
        details with { Brief = details.Brief is { } brief ? brief with { Input = summary } : null, Values = values };

    private static RowDetails HideErrors(RowDetails details, SensitiveMask mask) => details with
    {
        Failure = details.Failure is { } failure ? Hide(failure, mask) : null,
        Errors = [.. details.Errors.Select(error => (error.Code, mask.HideInText(error.Message)))],
        Waiting = details.Waiting is { Retry: { } retry } waiting
            ? waiting with { Retry = retry with { Failure = Hide(retry.Failure, mask) } }
            : details.Waiting,
    };

    private static RunFailure Hide(RunFailure failure, SensitiveMask mask) => failure with { Message = mask.HideInText(failure.Message) };

    private static SensitiveMask MaskOf(List<Member> members)
    {
        if (members.Exists(static member => member.HasUnreadValues)) return SensitiveMask.Everything;
        var mask = SensitiveMask.Of(members.Select(static member => member.Paths).Aggregate(SensitivePaths.Union), [])!;
        return members.SelectMany(static member => member.Values.Prepend(member.Input))
            .Aggregate(mask, static (known, json) => known.WithValuesIn(json.Span));
    }

    // The cells are sorted, so each workflow starts with its definition cell. A tombstone has none.
    private List<Member> Read(IEnumerable<Cell> cells)
    {
        var (members, bytes) = (new List<Member>(), 0L);
        foreach (var cell in cells)
        {
            if (cell.Key.Kind == CellKind.Definition && members.LastOrDefault()?.Id != cell.Key.Workflow)
            {
                if (members.Count > 0) Complete(members[^1]);
                members.Add(new Member(cell.Key.Workflow, CellPayloads.Definition(cell)));
            }

            if (members is not [.., var member] || member.Id != cell.Key.Workflow) continue;
            if (cell.Key.Kind is CellKind.Definition or CellKind.Result or CellKind.Event) bytes += cell.Payload.Length;
            member.HasUnreadValues |= bytes > ValueBytesMax;
            member.Add(cell);
        }

        if (members.Count > 0) Complete(members[^1]);
        return members;
    }

    private void Complete(Member member)
    {
        var blob = member.Submission.Definition;
        if (!_pathsByDefinition.TryGetValue(blob.Fingerprint, out var paths))
        {
            var definition = blob.Assemble(key => member.DefinitionChunks.GetValueOrDefault(key));
            paths = definition is { } json ? DocumentMarks.PathsOf(json.Span, marks.Of) : SensitivePaths.All;
            _pathsByDefinition[blob.Fingerprint] = paths;
        }

        member.Declared = paths;
        member.DefinitionChunks.Clear();
    }

    // What masking needs of one workflow in an archive entry.
    private sealed class Member(WorkflowId id, DefinitionValue submission)
    {
        public WorkflowId Id => id;

        public DefinitionValue Submission => submission;

        public ReadOnlyMemory<byte> Headers => submission.Options?.Headers ?? default;

        public string Declared { get; set; } = "";

        public string Paths => SensitivePaths.Union(Declared, RunMasks.PathsIn(Headers));

        /// <summary>The first chunk of the input.</summary>
        public ReadOnlyMemory<byte> Input { get; private set; } = submission.Input.Inline;

        /// <summary>The results and the payloads of signals.</summary>
        public List<ReadOnlyMemory<byte>> Values { get; } = [];

        public Dictionary<Subkey, ReadOnlyMemory<byte>> DefinitionChunks { get; } = [];

        public bool HasJournal { get; private set; }

        public bool HasUnreadValues { get; set; } = submission.Input.ChunkCount > 1;

        public void Add(Cell cell)
        {
            switch (cell.Key.Kind)
            {
                case CellKind.JournalEntry:
                    HasJournal = true;
                    break;
                case CellKind.Chunk:
                    if (cell.Key.Subkey == submission.Input.KeyOf(0)) Input = cell.Payload;
                    if (cell.Key.Subkey.A == submission.Definition.KeyOf(0).A) DefinitionChunks[cell.Key.Subkey] = cell.Payload;
                    break;
                case CellKind.Result when !HasUnreadValues:
                    var output = RunPayloads.Result(cell).Output;
                    HasUnreadValues = output.ChunkCount > 0;
                    Values.Add(output.Inline);
                    break;
                case CellKind.Event when !HasUnreadValues:
                    Values.Add(CellPayloads.Read(cell, EventValue.Read).Payload);
                    break;
            }
        }
    }
}
