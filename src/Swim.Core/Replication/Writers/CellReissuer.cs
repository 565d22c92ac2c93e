using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Frees the writer IDs of workflows that never expire. An ID stays in a bucket's causal context as long as a cell refers to it, so kept
/// failures, open workflows and schedules would eventually fill the context (<c>WriterCap</c>). In a crowded bucket, an owner therefore
/// writes their cells again under its own ID. See "Kept workflows give up their writer IDs" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// A reissued cell differs from the original only in its dot, and wins against it because its writer ID is younger. It loses against every
/// cell that the original loses against. So any owner may reissue any part of a workflow, and the workflow's state never changes.
/// </remarks>
internal sealed class CellReissuer(TurnContext turn, CellStore store, ReplicationAcks acks, WriterCap cap)
{
    private const int BytesPerUnit = 1_024;

    /// <summary>Returns true if this node reissues the cells of the bucket's kept workflows.</summary>
    /// <remarks>A stand-in must not be sent such cells, because a part of a workflow can look unfinished.</remarks>
    public bool IsNeededIn(Bucket bucket) => cap.IsCrowded(bucket.Context) && bucket.Number != Buckets.System
        && store.System.Level.IsActive(ClusterVersion.V7) && turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self)
        && turn.Placement.Map.HomeOwners(bucket.Number).SequenceEqual(turn.Placement.ActingOwners(bucket.Number));

    /// <summary>
    /// Reissues cells of the workflows in memory, up to about <paramref name="limit"/> KiB. Returns how much of that limit it has used.
    /// </summary>
    public int Reissue(Bucket bucket, HlcTimestamp horizon, int limit)
    {
        if (!IsNeededIn(bucket)) return 0;
        var (bytes, cells) = (0L, new List<Cell>());
        var candidates = bucket.Workflows.Where(workflow => IsKept(workflow.Root) && acks.IsEverywhere(bucket.Number, workflow.Version))
            .SelectMany(static workflow => workflow.All).Where(cell => cell.Timestamp < horizon && CanReissue(cell));
        foreach (var cell in candidates.TakeWhile(_ => bytes < (long)limit * BytesPerUnit))
        {
            cells.Add(cell);
            bytes += DeltaFrame.BytesOf(cell);
        }

        foreach (var cell in cells) store.Write(cell.Node, cell.Timestamp, cell.Key, cell.PayloadBytes);
        return (int)Math.Min(limit, (bytes + BytesPerUnit - 1) / BytesPerUnit);
    }

    // The first run of a chain and a run with a failed compensation stay without a mark.
    private static bool IsKept(WorkflowCells? root)
    {
        if (root is not { IsQuarantined: false }) return false;
        if (ScheduleVersions.IsSchedule(root.Id)) return ScheduleVersions.Exists(root);
        return DerivedRun.Of(root).Summary is { } run
            && (!run.Outcome.IsTerminal() || root.HasKeptMark || root.OutlivingRun is not null || run.Facts?.Rollback is { Failed: > 0 });
    }

    private bool CanReissue(Cell cell) => store.Writers.IsSuperseded(cell.Dot.Writer)
        && WriterId.BirthOf(cell.Dot.Writer) < WriterId.BirthOf(store.Writer) && WriterId.WasTakenAfter(store.Writer, cell.Timestamp);
}
