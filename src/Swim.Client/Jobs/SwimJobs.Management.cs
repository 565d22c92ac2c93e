using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Handlers;
using Swim.Client.Syntax;

namespace Swim.Client.Jobs;

/// <content>Contains the methods that inspect and control jobs.</content>
internal sealed partial class SwimJobs
{
    private const int PageSizeMax = 1_000;

    public async Task<JobDetails?> GetAsync(string id, string @namespace = "", CancellationToken cancel = default)
    {
        if (id?.Trim() is not { } trimmed || !JobRelations.IsId(trimmed)) return null;
        var run = await NullIfMissingAsync(client.GetCurrentAsync(trimmed, @namespace, cancel, omitsOutputs: true)).ConfigureAwait(false);
        return run is null ? null : JobDetails.Of(run) with { Id = trimmed.ToLowerInvariant() };
    }

    public async Task<JobPage> ListAsync(JobQuery? query = null, CancellationToken cancel = default)
    {
        var page = await SearchPages.FillAsync((query ?? new()).ToRequest(), request => client.ListAsync(request, cancel))
            .ConfigureAwait(false);
        return new JobPage([.. page.Workflows.Select(JobDetails.Of)])
        {
            NextPageToken = page.NextPageToken.Length > 0 ? page.NextPageToken : null,
            IsIncomplete = page.Incomplete,
        };
    }

    public async Task<bool> RetryAsync(string id, string @namespace = "", CancellationToken cancel = default)
    {
        client.Transactions.Reject("retry a job");
        // Check the state first, because the API would also retry the failed branch of a flow that is still running.
        var run = await NewestRun.FindAsync(client, id, @namespace, cancel).ConfigureAwait(false);
        if (JobStatus.Of(run).IsOpen) return false;
        try
        {
            var request = new V1.RetryWorkflowRequest { Namespace = @namespace, WorkflowId = run.WorkflowId, Bulk = true };
            await client.RetryAsync(request, cancel).ConfigureAwait(false);
            return true;
        }
        catch (SwimException skipped) when (skipped.Code is "NOTHING_TO_RETRY" or "OUTDATED")
        {
            return false;
        }
    }

    public SwimBatch NewBatch() => new(client, scope);

    public Task<PauseResult> PauseAsync(string name, string? reason = null, string @namespace = "", CancellationToken cancel = default) =>
        ChangeAllAsync(name, each => client.PausePoolAsync(new() { Namespace = @namespace, Name = each, Reason = reason ?? "" }, cancel));

    public Task<PauseResult> ResumeAsync(string name, string? rate = null, string @namespace = "", CancellationToken cancel = default) =>
        ChangeAllAsync(name, each => client.ResumePoolAsync(new() { Namespace = @namespace, Name = each, Rate = rate ?? "" }, cancel));

    public async Task<IReadOnlyList<PauseInfo>> ListPausesAsync(string @namespace = "", CancellationToken cancel = default)
    {
        var list = await client.ListPausedPoolsAsync(new() { Namespace = @namespace }, cancel).ConfigureAwait(false);
        return
        [
            .. list.Pools.Select(static pool => new PauseInfo(
                pool.Name, pool.Paused ? null : pool.Rate, pool.Reason, DateTimeOffset.FromUnixTimeMilliseconds(pool.ChangedUnixMs))),
        ];
    }

    public async Task<IReadOnlyList<ScheduleInfo>> ListSchedulesAsync(
        string? nameContains = null, string @namespace = "", CancellationToken cancel = default)
    {
        var request = new V1.ListSchedulesRequest { Namespace = @namespace, NameContains = nameContains ?? "", PageSize = PageSizeMax };
        var all = new List<ScheduleInfo>();
        do
        {
            var page = await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false);
            if (page.Incomplete) throw Incomplete();
            all.AddRange(page.Schedules.Select(ScheduleInfo.Of));
            request = new(request) { PageToken = page.NextPageToken };
        }
        while (request.PageToken.Length > 0);
        return [.. all.OrderBy(static schedule => schedule.Name, StringComparer.Ordinal)];
    }

    public async Task<ScheduleInfo?> GetScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default)
    {
        if (name is null || !ScheduleSyntax.IsName(name)) return null;
        var reading = client.GetScheduleAsync(new() { Namespace = @namespace, Name = name }, cancel);
        return await NullIfMissingAsync(reading).ConfigureAwait(false) is { } schedule ? ScheduleInfo.Of(schedule) : null;
    }

    public Task PauseScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        client.PauseScheduleAsync(new() { Namespace = @namespace, Name = name }, cancel);

    public Task ResumeScheduleAsync(string name, string @namespace = "", CancellationToken cancel = default) =>
        client.ResumeScheduleAsync(new() { Namespace = @namespace, Name = name }, cancel);

    public async Task<ScheduleInfo> SetScheduleCronAsync(
        string name, string cron, string @namespace = "", CancellationToken cancel = default)
    {
        client.Transactions.Reject("change a schedule");
        // This call is only a check. It throws if an application declares the schedule in code.
        await RunTimeSchedules.FindUndeclaredAsync(client, new() { Namespace = @namespace, Name = name }, cancel).ConfigureAwait(false);
        var request = new V1.SetScheduleCronRequest { Namespace = @namespace, Name = name, Cron = cron };
        return ScheduleInfo.Of(await client.SetScheduleCronAsync(request, cancel).ConfigureAwait(false));
    }

    private static SwimException Incomplete() => new(
        StatusCode.Unavailable, "NO_REPLICA_REACHABLE", "Some nodes that store schedules didn't respond. Try again.", retryable: true);

    private static async Task<T?> NullIfMissingAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (SwimException missing) when (missing.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    // The cluster matches the name with which a job was stored, so a handler's aliases need the same change.
    private async Task<PauseResult> ChangeAllAsync(string name, Func<string, Task<V1.PoolChangeResponse>> changeAsync)
    {
        var (isChanged, warnings) = (false, new List<string>());
        var otherNames = scope.GetService<HandlerTable>()?.Find(name)?.Settings.Names.Except([name]) ?? [];
        foreach (var each in otherNames.Prepend(name))
        {
            var change = await changeAsync(each).ConfigureAwait(false);
            isChanged |= change.Changed;
            warnings.AddRange([.. change.Warnings.Except(warnings)]);
        }

        foreach (var warning in warnings) ClientLog.DoubtfulPause(client.Caller.Log, name, warning);
        return new PauseResult(isChanged, [.. warnings]);
    }
}
