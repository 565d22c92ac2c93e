using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A summary of one archived workflow or tombstone. A history file stores a row for each, so that searches and expiry needn't read the
/// workflow's cells. Times are in milliseconds.
/// </summary>
/// <param name="Kind">The namespace, name, state and whether the workflow is a child. It has no meaning for a tombstone.</param>
/// <param name="ListPosition">
/// The sort position in lists, which is the submission time and the ID. A tombstone uses its own timestamp.
/// </param>
/// <param name="EntryOrdinal">The ordinal of the archive entry that holds the cells.</param>
/// <param name="FinishedMs">When the workflow finished, or 0 if it is open.</param>
/// <param name="LastWriteMs">
/// The latest timestamp of the workflow's cells. For a tombstone, it is the start of the grace period after which the tombstone is dropped.
/// </param>
/// <param name="RetentionMs">
/// The workflow's own retention period, or <see cref="NoRetention"/> if the node's setting applies. A workflow with a <c>Kept</c> cell has
/// <see cref="KeptByDefault"/> or <see cref="Forever"/>. An open one, or one with a failed compensation, has the latter too.
/// </param>
/// <param name="Details">The serialized <see cref="RowDetails"/>. The value is empty for a tombstone.</param>
internal readonly record struct HistoryRow(
    RunKind Kind, ListPlace ListPosition, int EntryOrdinal, long FinishedMs, long LastWriteMs, long RetentionMs,
    ReadOnlyMemory<byte> Details)
{
    public const long NoRetention = -1;

    /// <summary>Marks a failure that expires only if the nodes have a retention setting.</summary>
    public const long KeptByDefault = -2;

    /// <summary>A retention period that never ends, and can still be added to a time.</summary>
    public const long Forever = long.MaxValue / 4;

    public int Bucket => Buckets.BucketOf(ListPosition.Id.Place);

    /// <summary>What an open workflow is doing, or null for any other row.</summary>
    public DormantActivity? Dormant { get; init; }

    public SectionKind Section => Details.IsEmpty ? SectionKind.Tombstones
        : !Kind.State.IsTerminal() ? SectionKind.Open
        : Kind.State == WorkflowState.Succeeded ? SectionKind.Succeeded
        : SectionKind.Unsuccessful;

    /// <summary>Creates the row of a workflow. <paramref name="waiting"/> is null unless the workflow is open.</summary>
    public static HistoryRow Of(WorkflowCells cells, int entryOrdinal, long lastWriteMs, WaitDetails? waiting = null)
    {
        var run = DerivedRun.Of(cells);
        var summary = run.Summary!;
        var (position, brief) = (new ListPlace(cells.Created, cells.Id), RunBriefs.Of(cells, default, withInput: true));
        var failure = RunMasks.Hide(cells, run.Failure);
        var details = new RowDetails(summary.Tasks, summary.Ended, summary.Failed, summary.HasUndos, summary.Facts, failure)
        {
            Errors = summary is { Outcome: WorkflowState.Succeeded, Facts.Rollback: null } ? [] : [.. ErrorsOf(cells, summary).Distinct()],
            Merges = run.Merges?.Cut(MergeReport.ListedMax),
            Brief = brief,
            AddedTaskCount = summary.Added.Tasks,
            DelayMs = Math.Max(0, summary.DelayEndMs - cells.Created.PhysicalMs),
            Values = SearchCandidate.Of(position, cells, summary).ValuesBeyond(brief?.Input ?? ""),
            MarksFingerprint = cells.OwningBucket!.Resources.Marks?.Current.Fingerprint ?? 0,
            Waiting = waiting,
        };
        return new HistoryRow(
            new RunKind(summary.Namespace, summary.Name, summary.Outcome, cells.Lineage is not null),
            position, entryOrdinal, waiting is null ? summary.FinishedMs : 0, lastWriteMs, waiting is null ? RetentionOf(cells) : Forever,
            CellPayloads.Write(details.Write));
    }

    public static HistoryRow Of(Cell tombstone, int entryOrdinal) => new(
        new RunKind("", "", default, false), new ListPlace(tombstone.Timestamp, tombstone.Key.Workflow), entryOrdinal,
        tombstone.Timestamp.PhysicalMs, GraceStartOf(tombstone).PhysicalMs, NoRetention, default);

    /// <summary>Returns how long after the last write the garbage collector must examine the workflow.</summary>
    public long EffectiveRetentionMs(ForgettingOptions settings) => RetentionMs switch
    {
        KeptByDefault when settings.KeepsFailures => Forever,
        KeptByDefault or NoRetention => (long)settings.RetentionOf(Kind.State).TotalMilliseconds,
        _ => RetentionMs,
    };

    public RowDetails ReadDetails()
    {
        var reader = new MessagePackReader(Details);
        return RowDetails.Read(ref reader);
    }

    /// <summary>Returns the row's keys for the <see cref="LabelFilter"/>, without decoding its text.</summary>
    public IEnumerable<string> ReadFilterKeys()
    {
        if (Details.IsEmpty) return [];
        var reader = new MessagePackReader(Details);
        reader.ReadArrayHeader();
        var details = RowDetails.ReadFields(ref reader);
        IEnumerable<string> keys = details.Facts?.Labels ?? [];
        if (details.Errors.Count > 0) keys = keys.Append(LabelFilter.HasErrors);
        return details.Facts?.Rollback?.Failed > 0 ? keys.Append(LabelFilter.HasFailedUndos) : keys;
    }

    private static IEnumerable<(string Code, string Message)> ErrorsOf(WorkflowCells cells, RunSummary run)
    {
        var errors = run.Outcome == WorkflowState.Succeeded ? [] : WorkflowLister.ErrorsOf(cells);
        if (run.HasStrayEffects || run.HasUnknownEffects) errors = errors.Append((RollbackView.StrayCode, ""));
        if (run.Facts?.Rollback is not { Failed: > 0 }) return errors;
        var effects = cells.Run!.Effects!;
        var undos = effects.Failed.Select(id => effects.Find(id)!.Failure!).Select(static undo => (undo.Code, undo.Message));
        return errors.Append((RollbackView.FailedCode, "")).Concat(RunMasks.Hide(cells, undos));
    }

    private static long RetentionOf(WorkflowCells cells) => cells.HasKeptMark switch
    {
        _ when DerivedRun.Of(cells).Summary is { Facts.Rollback.Failed: > 0 } => Forever,
        true when KeptFailures.IsAlwaysKept(cells) => Forever,
        true when KeptFailures.IsKeptByDefault(cells) => KeptByDefault,
        _ => (long?)cells.PeekDefinition().Retention?.TotalMilliseconds ?? NoRetention,
    };

    // A tombstone can hold a job key's record (`KeyRecord`) instead of a deleted workflow. Such a record has a creation time in the future,
    // so that it is kept longer.
    private static HlcTimestamp GraceStartOf(Cell tombstone) =>
        CancellationRecord.IsStoredIn(tombstone) && CellPayloads.Tombstone(tombstone).Created is var created
            && created > tombstone.Timestamp
            ? created
            : tombstone.Timestamp;
}

/// <summary>The part of a history file's row that is decoded only if the rest of the row matches a search.</summary>
internal sealed record RowDetails(int Tasks, int FinishedTasks, int FailedTasks, bool HasUndos, RunFacts? Facts, RunFailure? Failure)
{
    private static readonly WireForm<RowDetails> Form = new WireForm<RowDetails>(8, WriteFields, ReadFields)
        .Then(
            static row => row.Brief is not null,
            static (ref to, row) => RunBrief.Form.Write(ref to, row.Brief),
            static (ref from, row) => row with { Brief = from.ReadOptional(RunBrief.Form.Read) })
        .Then(
            static row => row.AddedTaskCount > 0,
            static (ref to, row) => to.Write(row.AddedTaskCount),
            static (ref from, row) => row with { AddedTaskCount = from.ReadIndex() })
        .Then(
            static row => row.DelayMs > 0,
            static (ref to, row) => to.Write(row.DelayMs),
            static (ref from, row) => row with { DelayMs = from.ReadInt64() })
        .Then(
            static row => row.Values is not null,
            static (ref to, row) => to.Write(row.Values),
            static (ref from, row) => row with { Values = from.ReadText() })
        .Then(
            static row => row.MarksFingerprint != 0,
            static (ref to, row) => to.Write(row.MarksFingerprint),
            static (ref from, row) => row with { MarksFingerprint = from.ReadUInt64() })
        .Then(
            static row => row.Waiting is not null,
            static (ref to, row) => to.WriteOptional(row.Waiting, WaitDetails.Write),
            static (ref from, row) => row with { Waiting = from.ReadOptional(WaitDetails.Read) });

    /// <summary>
    /// The distinct errors of the workflow's tasks, children and effects. A successful workflow has only those of its effects.
    /// </summary>
    public IReadOnlyList<(string Code, string Message)> Errors { get; init; } = [];

    /// <summary>The work that was duplicated on both sides of a partition, or null if there was none.</summary>
    public MergeReport? Merges { get; init; }

    /// <summary>The short description for lists. Rows that release 0.4 wrote don't have this property or the next two.</summary>
    public RunBrief? Brief { get; init; }

    /// <summary>The number of tasks that the client generated (see <see cref="AddedTasks"/>).</summary>
    public int AddedTaskCount { get; init; }

    /// <summary>How long the job was delayed.</summary>
    public long DelayMs { get; init; }

    /// <summary>The <see cref="SearchableValues"/>. The value is null if release 0.6 or an earlier one wrote the row.</summary>
    public string? Values { get; init; }

    /// <summary>The <see cref="DeclaredMarks.Fingerprint"/> of the marks with which the row's text was masked.</summary>
    public ulong MarksFingerprint { get; init; }

    /// <summary>What an open workflow waits for, or null if the workflow has finished.</summary>
    public WaitDetails? Waiting { get; init; }

    public static RowDetails Read(ref MessagePackReader reader) => Form.Read(ref reader);

    public void Write(ref MessagePackWriter writer) => Form.Write(ref writer, this);

    /// <summary>Reads the leading fields, which the rows of every release have.</summary>
    public static RowDetails ReadFields(ref MessagePackReader from) => new(
        from.ReadIndex(), from.ReadIndex(), from.ReadIndex(), from.ReadBoolean(), from.ReadOptional(FactsCodec.Read),
        from.ReadOptional(RunFailure.Form.Read))
    {
        Errors = from.ReadPairs(static (ref inner) => (inner.ReadText(), inner.ReadText())),
        Merges = MergeReportCodec.Read(ref from),
    };

    private static void WriteFields(ref MessagePackWriter writer, RowDetails row)
    {
        writer.Write(row.Tasks);
        writer.Write(row.FinishedTasks);
        writer.Write(row.FailedTasks);
        writer.Write(row.HasUndos);
        FactsCodec.Write(ref writer, row.Facts);
        RunFailure.Form.Write(ref writer, row.Failure);
        writer.WritePairs(row.Errors, static (ref to, error) =>
        {
            to.Write(error.Code);
            to.Write(error.Message);
        });
        MergeReportCodec.Write(ref writer, row.Merges);
    }
}
