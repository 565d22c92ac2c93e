using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Cli.Quarantine;

/// <summary>A quarantined workflow or schedule. The state is the last one that this node knew.</summary>
internal sealed record QuarantinedItem(WorkflowId Id, long SubmittedMs, string Reason, string Namespace, string Key)
{
    /// <summary>The state of an item for which the submission or the top-level workflow is missing or unreadable.</summary>
    public const string Incomplete = "INCOMPLETE";

    public string Name { get; init; } = "";

    public string State { get; init; } = Incomplete;

    public bool IsFinished { get; init; }

    /// <summary>The path of the script that resubmits it, or null if it wasn't exported.</summary>
    public string? Script { get; init; }
}

/// <summary>
/// Finds the quarantined work in a data directory, without changing the directory. Work is quarantined if the other owners rejected it, or
/// if this node was removed from its cluster while it stored the work.
/// </summary>
/// <param name="onFound">Receives the items of each log in the order of their submission.</param>
internal sealed class QuarantineReader(Action<QuarantinedItem, WorkflowCells> onFound)
{
    /// <summary>Returns the combined inspection of the node's current log and its quarantined logs.</summary>
    public LogInspection Read(IDisk disk)
    {
        var logs = QuarantinedLog.Prefixes(disk).ConvertAll(prefix => ReadLog(disk, prefix, isRemoved: true));
        // A removed node renames its files only when it rejoins, which it never does with TLS.
        logs.Add(ReadLog(disk, "", QuarantinedLog.IsMarkedRemoved(disk)));
        return logs[^1] with
        {
            Segments = [.. logs.SelectMany(static log => log.Segments)],
            Faults = [.. logs.SelectMany(static log => log.Faults)],
        };
    }

    private LogInspection ReadLog(IDisk disk, string prefix, bool isRemoved)
    {
        var (store, log) = StoredBuckets.Read(new PrefixedDisk(disk, prefix));
        Report(store.WorkflowBuckets.Where(static bucket => bucket.Tombstones.QuarantinedCells.Count > 0).Select(RejectedPartOf),
            "rejected");
        if (isRemoved) Report(store.WorkflowBuckets, "removed");
        return log with { Faults = [.. log.Faults.Select(fault => fault with { File = prefix + fault.File })] };
    }

    private static Bucket RejectedPartOf(Bucket bucket)
    {
        var rejected = new Bucket(bucket.Number, bucket.Resources);
        foreach (var cell in bucket.Tombstones.QuarantinedCells) rejected.Merge(cell);
        return rejected;
    }

    private void Report(IEnumerable<Bucket> buckets, string reason)
    {
        foreach (var cells in buckets.SelectMany(static bucket => bucket.Workflows).Where(IsListed).OrderBy(static cells => cells.Created))
        {
            cells.OwningBucket!.Budget.Reset();
            onFound(Describe(cells, reason), cells);
            DerivedRun.Of(cells).Trim();
        }
    }

    // Child workflows are listed only if their top-level workflow is missing.
    private static bool IsListed(WorkflowCells cells) => ScheduleClock.IsSchedule(cells.Id)
        ? StoredSchedule.Of(cells) is not null
        : cells.Lineage is null || cells.OwningBucket!.Find(cells.RootId) is null;

    private static QuarantinedItem Describe(WorkflowCells cells, string reason)
    {
        var submission = cells.Submission;
        var item = new QuarantinedItem(cells.Id, cells.Created.PhysicalMs, reason, submission?.Namespace ?? "", submission?.Key ?? "");
        if (StoredSchedule.Of(cells) is { } schedule)
        {
            var isComplete = cells.BytesOf(schedule.Definition) is not null && cells.BytesOf(schedule.Input) is not null;
            return item with { Name = schedule.Name, State = isComplete ? "SCHEDULE" : QuarantinedItem.Incomplete };
        }

        if (cells.Lineage is not null || DerivedRun.Of(cells).Summary is not { } run) return item;
        var isFinished = run.Outcome.IsTerminal();
        var state = isFinished ? EnumName.Lower(run.Outcome).ToUpperInvariant() : "UNFINISHED";
        // Resubmitting a workflow that was being cancelled or rolled back would undo that decision.
        var isStopping = !isFinished && cells.Phase != WorkflowPhase.Active;
        return item with { Name = run.Name, State = isStopping ? "STOPPING" : state, IsFinished = isFinished || isStopping };
    }
}
