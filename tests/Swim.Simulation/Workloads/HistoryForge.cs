using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Simulation.Workloads;

/// <summary>
/// Gives a stopped node a long history for the benchmark, many times quicker than it could run it. The jobs are copies of some that the
/// node has run, each with its own key, time and writes.
/// </summary>
internal sealed class HistoryForge(IDisk disk)
{
    // As many as a node with the default settings puts into a file.
    private const int JobsPerFile = 44_000;

    private readonly CellStore _store = new(new HybridLogicalClock());

    /// <summary>Returns the input of a job. By default, each copy has the input and the row of its original.</summary>
    public Func<int, byte[]>? InputOf { get; init; }

    /// <summary>That of a job, counted from the oldest.</summary>
    public static string KeyOf(int job) => FormattableString.Invariant($"job-{job}");

    /// <summary>Adds so many jobs of one task, evenly over the time before the originals ran.</summary>
    public void Add(int count, TimeSpan over, Func<int, WorkflowId> originalOf)
    {
        _store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = LogInspection.Of(disk).Owner!.Value }, _store.Receiver, out _);
        var originals = new Dictionary<WorkflowId, Original>();
        foreach (var jobs in Enumerable.Range(0, count).Chunk(JobsPerFile))
        {
            AddFile(jobs.Select(job =>
            {
                var id = originalOf(job);
                if (!originals.TryGetValue(id, out var original)) original = originals[id] = Original.Of(_store.Find(id)!);
                return CopyOf(original, KeyOf(job), InputOf?.Invoke(job), (long)(over.TotalMilliseconds * (count - job) / count));
            }));
        }

        OfflineCheckpoint.Write(_store, log);
    }

    private void AddFile(IEnumerable<(List<Cell> Cells, HistoryRow Row)> jobs)
    {
        var (content, number) = (new HistoryFileContent(), _store.History.AllocateNumber());
        var packs = jobs.OrderBy(static job => job.Row.ListPosition.Id).ToList().ConvertAll(job =>
        {
            content.Add(job.Cells, [job.Row with { EntryOrdinal = content.EntryCount }]);
            return (job.Row.Bucket, ArchiveOutline.Of(job.Cells));
        });
        var written = new WriteFileJob(number, content).Run(new HistoryDisk(disk, 0));
        var file = _store.History.Add(new HistoryFile(number, (HistoryTable?)written.Result ?? throw new DiskException(written.Failure!)));
        foreach (var (ordinal, (bucket, outline)) in packs.Index()) _store.Find(bucket)!.MoveToArchive(new(bucket, file, ordinal), outline, 0);
    }

    private (List<Cell>, HistoryRow) CopyOf(Original original, string key, byte[]? input, long earlierMs)
    {
        var id = original.Row.ListPosition.Id with { Place = WorkflowId.PlaceOf(original.Submission.Namespace, key) };
        var number = Buckets.BucketOf(id.Place);
        if (_store.Find(number) is null) _store.Merge(DeltaFrame.Repair(number, [], null));
        var context = _store.Find(number)!.Context;
        var dots = original.Cells.ToDictionary(static cell => cell.Dot, cell => context.Next(cell.Dot.Writer));
        var submission = original.Submission with { Key = key, Input = input is null ? original.Submission.Input : Blob.Of(input) };
        var cells = original.Cells.ConvertAll(cell =>
        {
            var subkey = cell.Key.Kind == CellKind.Result ? CellPayloads.ResultKey(0, dots[cell.Dot]) : cell.Key.Subkey;
            var payload = cell.Key.Kind switch
            {
                CellKind.Definition => CellPayloads.Encode(submission),
                CellKind.Status when dots.TryGetValue(cell.Status.Detail.Result, out var result) =>
                    CellPayloads.Encode(cell.Status with { Detail = cell.Status.Detail with { Result = result } }),
                _ => cell.Payload,
            };
            return new Cell(new CellKey(id, cell.Key.Kind, subkey), Earlier(cell.Timestamp), cell.Node, dots[cell.Dot], payload);
        });
        var row = input is null ? original.Row : WithInput(original.Row, key, input);
        var place = new ListPlace(Earlier(row.ListPosition.Created), id);
        return (cells, row with { ListPosition = place, FinishedMs = row.FinishedMs - earlierMs, LastWriteMs = row.LastWriteMs - earlierMs });

        HlcTimestamp Earlier(HlcTimestamp stamp) => new(stamp.Value - HlcTimestamp.From(earlierMs, 0).Value);
    }

    private static HistoryRow WithInput(HistoryRow row, string key, byte[] input)
    {
        var summary = InputSummary.Of(input);
        var details = row.ReadDetails() with
        {
            Brief = RunBrief.Of(RunActivity.None, 0, key, summary),
            Values = SearchableValues.Of(input, default, summary),
        };
        return row with { Details = CellPayloads.Write(details.Write) };
    }

    private sealed record Original(List<Cell> Cells, DefinitionValue Submission, HistoryRow Row)
    {
        public static Original Of(WorkflowCells job) =>
            new([.. job.All], job.Submission!, HistoryRow.Of(job, 0, job.All.Max(static cell => cell.Timestamp.PhysicalMs)));
    }
}
