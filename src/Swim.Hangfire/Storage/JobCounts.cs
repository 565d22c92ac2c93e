using Hangfire.States;
using Swim.Hangfire.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Counts the jobs in Hangfire's states from the cluster's totals, with the same results as <see cref="JobLists"/>. Only the jobs that are
/// running or have timed out are examined one by one.
/// </summary>
internal sealed class JobCounts(SwimStorage storage)
{
    private ClusterJobs Jobs => storage.Jobs;

    /// <summary>Counts the jobs in one state, or in all of them, and in one queue, or in all of them.</summary>
    public List<JobCount> In(string? state, string? queue = null)
    {
        var lists = new JobLists(storage);
        if (Jobs.Count(Tools.QueueLabel) is not { } groups)
            return [.. (state is null ? lists.All() : lists.In(state, queue)).Select(CountOf)];

        var timedOut = JobLists.MayHaveTimedOut(state) ? lists.TimedOut(queue) : [];
        // The cluster has a job that has timed out in its queue.
        var counts = timedOut.SelectMany(static job => new[] { CountOf(JobLists.RowOf(job)), QueuedCountOf(job) }).ToList();
        var inQueue = groups.Where(group => queue is null || group.Value == queue).ToList();
        var own = lists.Own(queue);
        if (own is not null) counts.AddRange(CountsOfOwn(own, inQueue, timedOut));
        var known = timedOut.Select(static job => job.Run!.WorkflowId).Append(own?.WorkflowId).ToHashSet();
        counts.AddRange(inQueue.Where(group => !known.Contains(group.WorkflowId)).Select(group => CountOf(group, state)));
        return counts.FindAll(count => state is null || count.State == state);
    }

    private static JobCount CountOf(JobRow row) => new(row.State, row.Queue, row.FinishedUnixMs, row.IsRetrying, Jobs: 1);

    private static JobCount QueuedCountOf(StoredJob job) =>
        new(EnqueuedState.StateName, job.Payload.Queue, 0, IsRetrying: false, job.Run!.Activity == WorkflowActivity.Running ? 0 : -1);

    // The caller's own job is usually running, but its filters also run while it times out in its queue.
    private static IEnumerable<JobCount> CountsOfOwn(JobRow own, List<LabelCount> groups, List<StoredJob> timedOut)
    {
        yield return CountOf(own);
        if (timedOut.Find(job => job.Run!.WorkflowId == own.WorkflowId) is { } job)
            yield return CountOf(JobLists.RowOf(job)) with { Jobs = -1 };
        else if (!groups.Exists(group => group.WorkflowId == own.WorkflowId))
            yield return CountOf(own) with { State = EnqueuedState.StateName, Jobs = -1 };
    }

    private JobCount CountOf(LabelCount group, string? wanted)
    {
        var state = StoredJob.StateOf(group.State, group.Activity, group.AtStartWithFlag);
        if (state == ProcessingState.StateName && wanted is null or "Enqueued" or "Processing")
            state = Jobs.StateOfRunning(group.WorkflowId);
        // Until this process has started, a job that isn't in it may be left over from the previous process.
        var jobs = wanted == ProcessingState.StateName && storage.Startup.Holds(group.CreatedUnixMs) ? 0 : group.Workflows;
        return new(state, group.Value, group.FinishedHourUnixMs, group.Activity == WorkflowActivity.Retrying, jobs);
    }
}

/// <summary>A number of jobs that are alike. It is negative if it corrects another count.</summary>
internal sealed record JobCount(string State, string Queue, long FinishedUnixMs, bool IsRetrying, long Jobs);
