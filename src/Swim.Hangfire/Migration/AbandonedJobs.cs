using Hangfire;
using Hangfire.Storage;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Migration;

/// <summary>Finds the application's unfinished jobs in a Hangfire storage that it neither imports nor runs a server for.</summary>
internal static class AbandonedJobs
{
    /// <summary>
    /// Describes one such job, or returns null. Jobs that can't be loaded don't count, because they belong to another application or
    /// couldn't run on Hangfire either. Continuations don't count, because an unfinished parent is found by itself.
    /// </summary>
    public static string? FindOne(JobStorage storage)
    {
        using var old = storage.GetConnection();
        var recurring = old.GetAllItemsFromSet(SwimConnection.RecurringSet)
            .FirstOrDefault(id => old.GetRecurringJobs([id]) is [{ Job: not null }]);
        if (recurring is not null) return $"the recurring job '{recurring}'";
        return OldJobList.Independent(storage, old, new MovedQueues())
            .Where(job => old.GetJobData(job.Id) is { Job: not null, State: "Enqueued" or "Processing" or "Scheduled" })
            .Select(static job => $"job {job.Id}").FirstOrDefault();
    }
}
