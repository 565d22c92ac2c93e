using MessagePack;
using Swim.Core.Api;
using Swim.Core.Api.Wire;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Sealing.Rows;

/// <summary>What searches and deletion need of a sealed workflow or tombstone, so that they read no pack. Times are in ms.</summary>
/// <param name="Kind">Without meaning for a tombstone.</param>
/// <param name="Place">A tombstone has its own timestamp here.</param>
/// <param name="Pack">The ordinal of its pack.</param>
/// <param name="FinishedMs">When it ended.</param>
/// <param name="LastWriteMs">The latest timestamp of its cells.</param>
/// <param name="RetentionMs">Its own retention, or <see cref="NoRetention"/>.</param>
/// <param name="Details">The bytes of its <see cref="RowDetails"/>; none for a tombstone.</param>
internal readonly record struct HistoryRow(
    RunKind Kind, ListPlace Place, int Pack, long FinishedMs, long LastWriteMs, long RetentionMs, ReadOnlyMemory<byte> Details)
{
    public const long NoRetention = -1;

    public int Bucket => Buckets.BucketOf(Place.Id.Place);

    public SectionKind Section => Details.IsEmpty ? SectionKind.Tombstones
        : Kind.State == WorkflowState.Succeeded ? SectionKind.Succeeded
        : SectionKind.Unsuccessful;

    /// <summary>Of a workflow that has ended.</summary>
    public static HistoryRow Of(WorkflowCells cells, int pack, long lastWriteMs)
    {
        var run = DerivedRun.Of(cells);
        var summary = run.Summary!;
        var details = new RowDetails(summary.Tasks, summary.Ended, summary.Failed, summary.HasUndos, summary.Facts, run.Failure)
        {
            Errors = summary.Outcome == WorkflowState.Succeeded ? [] : [.. WorkflowLister.ErrorsOf(cells).Distinct()],
            Merges = run.Merges?.Cut(MergeReport.ListedMax),
        };
        return new HistoryRow(
            new RunKind(summary.Namespace, summary.Name, summary.Outcome, cells.Lineage is not null),
            new ListPlace(cells.Created, cells.Id), pack, summary.FinishedMs, lastWriteMs,
            (long?)cells.Definition!.Retention?.TotalMilliseconds ?? NoRetention, CellPayloads.Write(details.Write));
    }

    public static HistoryRow Of(Cell tombstone, int pack) => new(
        new RunKind("", "", default, false), new ListPlace(tombstone.Timestamp, tombstone.Key.Workflow), pack,
        tombstone.Timestamp.PhysicalMs, tombstone.Timestamp.PhysicalMs, NoRetention, default);

    public RowDetails ReadDetails()
    {
        var reader = new MessagePackReader(Details);
        return RowDetails.Read(ref reader);
    }
}

/// <summary>The part of a row that is read only where the rest fits a search.</summary>
internal sealed record RowDetails(int Tasks, int Ended, int Failed, bool HasUndos, RunFacts? Facts, RunFailure? Failure)
{
    private const int Fields = 8;

    /// <summary>Each error of its tasks and of their children once; none where it has succeeded.</summary>
    public IReadOnlyList<(string Code, string Message)> Errors { get; init; } = [];

    public MergeReport? Merges { get; init; }

    public static RowDetails Read(ref MessagePackReader reader) => reader.ReadFields(Fields, static (ref from) => new RowDetails(
        from.ReadIndex(), from.ReadIndex(), from.ReadIndex(), from.ReadBoolean(), from.ReadOptional(FactsCodec.Read),
        from.ReadOptional(RunFailure.Form.Read))
    {
        Errors = from.ReadPairs(static (ref inner) => (inner.ReadText(), inner.ReadText())),
        Merges = MergeReportCodec.Read(ref from),
    });

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(Tasks);
        writer.Write(Ended);
        writer.Write(Failed);
        writer.Write(HasUndos);
        FactsCodec.Write(ref writer, Facts, LanguageLevel.Spoken);
        RunFailure.Form.Write(ref writer, Failure, LanguageLevel.Spoken);
        writer.WritePairs(Errors, static (ref to, error) =>
        {
            to.Write(error.Code);
            to.Write(error.Message);
        });
        MergeReportCodec.Write(ref writer, Merges, LanguageLevel.Spoken);
    }
}
