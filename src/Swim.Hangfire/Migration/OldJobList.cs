using Hangfire;
using Hangfire.Storage;
using Hangfire.Storage.Monitoring;

namespace Swim.Hangfire.Migration;

/// <summary>Lists the IDs of the unfinished jobs in the old storage. Lists can be outdated, so each job must be read again.</summary>
internal static class OldJobList
{
    private const int PageSize = 1_000;

    /// <summary>Returns the jobs that don't wait for a parent, each with its queue if it is in one.</summary>
    public static List<(string Id, string? Queue)> Independent(JobStorage storage, IStorageConnection old)
    {
        var monitor = storage.GetMonitoringApi();
        var jobs = new List<(string Id, string? Queue)>();
        foreach (var queue in monitor.Queues().Select(static queue => queue.Name))
        {
            // A deleted job stays in its queue until a worker takes it out, and a moved job counts as deleted.
            var fetched = Pages(monitor.FetchedCount(queue), from => monitor.FetchedJobs(queue, from, PageSize), static _ => true);
            var queued = Pages(
                monitor.EnqueuedCount(queue), from => monitor.EnqueuedJobs(queue, from, PageSize), static job => job.InEnqueuedState);
            jobs.AddRange(fetched.Concat(queued).Select(id => (id, (string?)queue)));
        }

        // No server is running, so a job that is still being processed was interrupted.
        var interrupted = Pages(monitor.ProcessingCount(), from => monitor.ProcessingJobs(from, PageSize), static _ => true);
        // An entry is the ID, or the queue and the ID.
        var delayed = old.GetAllItemsFromSet("schedule").Select(static entry => entry[(entry.IndexOf(':') + 1)..]);
        jobs.AddRange(interrupted.Concat(delayed).Select(static id => (id, (string?)null)));
        return [.. jobs.DistinctBy(static job => job.Id)];
    }

    public static HashSet<string> Awaiting(JobStorage storage, IStorageConnection old)
    {
        var ids = old.GetAllItemsFromSet("awaiting").ToHashSet();
        if (storage.HasFeature(JobStorageFeatures.Monitoring.AwaitingJobs) && storage.GetMonitoringApi() is JobStorageMonitor monitor)
            ids.UnionWith(Pages(monitor.AwaitingCount(), from => monitor.AwaitingJobs(from, PageSize), static _ => true));
        return ids;
    }

    private static IEnumerable<string> Pages<T>(long count, Func<int, JobList<T>> read, Func<T, bool> isWanted)
    {
        for (var from = 0; from < count; from += PageSize)
        {
            foreach (var (id, job) in read(from))
            {
                if (job is not null && isWanted(job)) yield return id;
            }
        }
    }
}
