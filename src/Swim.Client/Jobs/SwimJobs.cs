using System.Linq.Expressions;

namespace Swim.Client.Jobs;

/// <summary>
/// Implements <c>ISwimJobs</c> as a scoped facade over the singleton <c>SwimClient</c>. It passes its dependency injection scope to the
/// <c>OnEnqueue</c> callbacks.
/// </summary>
internal sealed partial class SwimJobs(SwimClient client, IServiceProvider scope) : ISwimJobs
{
    public async Task<JobInfo> EnqueueAsync(LambdaExpression job, JobOptions? options = null, CancellationToken cancel = default)
    {
        var stored = await JobCalls.CreateSubmission(client, job, options, scope).StartAsync(client, cancel).ConfigureAwait(false);
        if (stored.IsInOutbox) return new JobInfo("", options?.Key) { IsInOutbox = true };
        return new JobInfo(stored.Id, options?.Key, stored.IsExisting) { IsKeyUnconfirmed = stored.IsKeyUnconfirmed };
    }

    public async Task<JobStatus?> FindAsync(string key, string @namespace = "", CancellationToken cancel = default)
    {
        if (await client.FindAsync(key, @namespace, cancel).ConfigureAwait(false) is not { } job) return null;
        return await NullIfMissingAsync(job.StatusAsync(cancel)).ConfigureAwait(false) is { } run ? JobStatus.Of(run) : null;
    }

    public Task CancelAsync(string id, string @namespace = "", CancellationToken cancel = default) =>
        client.Workflow(id, @namespace).CancelAsync(cancel);

    public async Task<bool> CancelByKeyAsync(string key, string @namespace = "", CancellationToken cancel = default) =>
        (await client.CancelByKeyAsync(key, @namespace, cancel).ConfigureAwait(false)).Count > 0;

    public Task<bool> RunNowAsync(string id, string @namespace = "", CancellationToken cancel = default) =>
        client.Workflow(id, @namespace).RunNowAsync(cancel);

    public Task<bool> RescheduleAsync(string id, DateTimeOffset at, string @namespace = "", CancellationToken cancel = default) =>
        client.Workflow(id, @namespace).RescheduleAsync(at, cancel);

    public async Task<JobInfo> TriggerScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default)
    {
        var run = await client.TriggerScheduleAsync(new() { Namespace = @namespace, Name = name }, cancel).ConfigureAwait(false);
        return new JobInfo(run.WorkflowId);
    }

    public Task SetScheduleAsync(
        string name, string cron, LambdaExpression job, ScheduleOptions? options = null, CancellationToken cancel = default) =>
        RunTimeSchedules.SetAsync(client, ScheduleCalls.OfJob(name, cron, job, options ?? new()), scope, cancel);

    public Task<bool> RemoveScheduleIfExistsAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        client.RemoveScheduleIfExistsAsync(name, @namespace, cancel);
}
