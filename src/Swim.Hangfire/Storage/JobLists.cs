using Hangfire.States;
using Swim.Hangfire.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Storage;

/// <summary>Lists the jobs in one of Hangfire's states. The cluster filters the rows, so jobs in other states aren't read.</summary>
internal sealed class JobLists(SwimStorage storage)
{
    // How many of the earliest jobs are requested, each time that the caller has read past the previous ones.
    private static readonly int[] ListSizes = [100, 1_000, int.MaxValue];

    private ClusterJobs Jobs => storage.Jobs;

    /// <summary>Lists finished jobs with the newest first, and other jobs in the order in which they are due.</summary>
    public IEnumerable<JobRow> In(string state, string? queue = null) => state switch
    {
        "Succeeded" => Select(Jobs.List(queue, WorkflowState.Succeeded), state, queue),
        "Failed" => Select(Jobs.List(queue, WorkflowState.Failed, WorkflowState.Partial), state, queue),
        "Deleted" => Select(Jobs.List(queue, WorkflowState.Cancelled, WorkflowState.Cancelling), state, queue),
        "Awaiting" => SelectByDueTime(Jobs.Continuations(), state, queue),
        // Until this process has started, a job that isn't in it may be left over from the previous process.
        "Processing" => SelectByDueTime(
            Jobs.List(queue, [WorkflowActivity.Running]).Where(row => !storage.Startup.Holds(row.CreatedUnixMs)), state, queue),
        "Scheduled" => Earliest(state, queue, [WorkflowActivity.Scheduled, WorkflowActivity.Retrying]),
        _ => Earliest(state, queue, [WorkflowActivity.Queued, WorkflowActivity.Running]),
    };

    public IEnumerable<JobRow> All() => Correct(Jobs.List(null), null, withTimedOut: true);

    /// <summary>Returns whether lock timeouts affect the jobs in a state. Null stands for all states.</summary>
    public static bool MayHaveTimedOut(string? state) => state is null or "Enqueued" or "Scheduled" or "Failed" or "Succeeded";

    /// <summary>Returns the unfinished jobs whose state comes from a lock timeout.</summary>
    public List<StoredJob> TimedOut(string? queue)
    {
        // A list examines every job in a node's memory, and there are usually no such records.
        if (Jobs.Count(Tools.TimedOutQueueLabel)?.All(static group => group.State != WorkflowState.Running) == true) return [];
        return [.. Jobs.TimedOutRuns(queue).Distinct().Select(Jobs.Read).OfType<StoredJob>()
            .Where(static job => job is { Timeout: not null, Run.State: WorkflowState.Running })];
    }

    /// <summary>Returns the job whose attempt the calling code belongs to, in the state that the attempt has applied.</summary>
    public JobRow? Own(string? queue) =>
        Jobs.Attempts.Current is { Job.Payload.Queue: var ownQueue, Run: { } run } own && (queue is null || queue == ownQueue)
            ? new JobRow(own.WorkflowId, ownQueue, Jobs.Attempts.StateOf(own), run.DueUnixMs, 0, IsRetrying: false)
            : null;

    /// <summary>Returns the row of a job that has timed out.</summary>
    public static JobRow RowOf(StoredJob job)
    {
        var retryAt = job.Timeout!.Outcome.RetryAt;
        var dueMs = retryAt is { } at ? new DateTimeOffset(at.Ticks, default).ToUnixTimeMilliseconds() : job.Run!.DueUnixMs;
        var isRetrying = job.StateName == ScheduledState.StateName;
        return new JobRow(job.Run!.WorkflowId, job.Payload.Queue, job.StateName, dueMs, job.Timeout!.Run.CreatedUnixMs, isRetrying);
    }

    private IEnumerable<JobRow> Earliest(string state, string? queue, WorkflowActivity[] activities)
    {
        var listed = new HashSet<string>();
        foreach (var size in ListSizes)
        {
            var (rows, untilMs) = Jobs.ListEarliest(queue, activities, size);
            var candidates = state == EnqueuedState.StateName ? rows.Concat(Paused(queue)).DistinctBy(static row => row.WorkflowId) : rows;
            foreach (var row in SelectByDueTime(candidates, state, queue).TakeWhile(row => !(row.DueUnixMs > untilMs)))
            {
                if (listed.Add(row.WorkflowId)) yield return row;
            }

            if (untilMs is null) yield break;
        }
    }

    // Like lock timeouts, paused jobs are rare.
    private IEnumerable<WorkflowSummary> Paused(string? queue) =>
        Jobs.Count(Tools.QueueLabel)?.All(static group => !group.Paused) == true ? [] : Jobs.Paused(queue);

    private IEnumerable<JobRow> Select(IEnumerable<WorkflowSummary> candidates, string state, string? queue) =>
        Correct(candidates, queue, MayHaveTimedOut(state)).Where(row => row.State == state);

    private IEnumerable<JobRow> SelectByDueTime(IEnumerable<WorkflowSummary> candidates, string state, string? queue) =>
        Select(candidates, state, queue).Reverse().OrderBy(static row => row.DueUnixMs);

    // The cluster's rows don't show the states that the caller's own attempt has applied, or that a lock timeout has led to.
    private IEnumerable<JobRow> Correct(IEnumerable<WorkflowSummary> rows, string? queue, bool withTimedOut)
    {
        var known = (withTimedOut ? TimedOut(queue) : []).ToDictionary(static job => job.Run!.WorkflowId, RowOf);
        if (Own(queue) is { } own) known[own.WorkflowId] = own;

        return known.Values.Concat(rows.Where(row => !known.ContainsKey(row.WorkflowId)).Select(row => new JobRow(
            row.WorkflowId, row.Labels.GetValueOrDefault(Tools.QueueLabel, ""), Jobs.StateOf(row), row.DueUnixMs, row.FinishedUnixMs,
            row.Activity == WorkflowActivity.Retrying)));
    }
}

/// <summary>What lists and counts need to know about a job.</summary>
internal sealed record JobRow(string WorkflowId, string Queue, string State, long DueUnixMs, long FinishedUnixMs, bool IsRetrying);
