using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Client;

/// <content>Contains the methods that manage schedules and namespace limits.</content>
public sealed partial class SwimClient
{
    private readonly ScheduleWarnings _scheduleWarnings = new();

    /// <summary>Creates a schedule for a YAML or JSON workflow.</summary>
    /// <remarks>
    /// The schedule gets exactly the headers in the request. To schedule a handler or a typed flow, use <c>SetScheduleAsync</c> instead.
    /// </remarks>
    /// <param name="request">
    /// The schedule's definition. Set <c>Replace</c> to overwrite an existing schedule, or <c>DryRun</c> to preview the occurrences without
    /// saving.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The schedule, including its next occurrences.</returns>
    /// <exception cref="SwimException">
    /// The schedule or its document is invalid, a different schedule has the same name and <c>Replace</c> isn't set, or the cluster is
    /// unavailable.
    /// </exception>
    public async Task<Schedule> CreateScheduleAsync(CreateScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (!request.DryRun) Transactions.Reject("save a schedule");
        request = request.Clone();
        if (!request.DryRun) Environment.Hooks.OnScheduleStarted(request.Name);
        var saved = await _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).CreateScheduleAsync(request, call), TimeSpan.Zero, cancel)
            .ConfigureAwait(false);
        if (!request.DryRun) _scheduleWarnings.Log(_caller.Log, request.Namespace, saved);
        return saved;
    }

    /// <summary>Gets a schedule by name.</summary>
    /// <param name="request">The name and namespace of the schedule.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The schedule, including its last run and next occurrences.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, or the cluster is unavailable.</exception>
    public Task<Schedule> GetScheduleAsync(ScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Schedules.SchedulesClient(invoker).GetScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Gets one page of the schedules in a namespace, newest first.</summary>
    /// <param name="request">The namespace and the paging options.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A page of schedules. If <c>NextPageToken</c> isn't empty, pass it as <c>PageToken</c> to get the next page.</returns>
    /// <exception cref="SwimException">The request is invalid, or the cluster is unavailable.</exception>
    public Task<ListSchedulesResponse> ListSchedulesAsync(ListSchedulesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).ListSchedulesAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Changes only the cron expression of a schedule.</summary>
    internal async Task<Schedule> SetScheduleCronAsync(SetScheduleCronRequest request, CancellationToken cancel)
    {
        Transactions.Reject("change a schedule");
        var saved = await _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).SetScheduleCronAsync(request, call), TimeSpan.Zero, cancel)
            .ConfigureAwait(false);
        _scheduleWarnings.Log(_caller.Log, request.Namespace, saved);
        return saved;
    }

    /// <summary>Pauses a schedule. Occurrences are skipped until you resume it.</summary>
    /// <param name="request">The name and namespace of the schedule.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The updated schedule.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, or the cluster is unavailable.</exception>
    public Task<Schedule> PauseScheduleAsync(ScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("pause a schedule");
        return _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).PauseScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Resumes a paused schedule from its next occurrence. Occurrences that fell within the pause don't run.</summary>
    /// <param name="request">The name and namespace of the schedule.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The updated schedule.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, or the cluster is unavailable.</exception>
    public Task<Schedule> ResumeScheduleAsync(ScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("resume a schedule");
        return _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).ResumeScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Deletes a schedule. Existing runs are kept.</summary>
    /// <remarks>If a running application declares the schedule with <c>AddSchedule</c>, that application creates it again.</remarks>
    /// <param name="request">The name and namespace of the schedule. Set <c>IfExists</c> to accept a name that no schedule has.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A schedule that contains only the name, and a warning if <c>IfExists</c> is set and the name is unknown.</returns>
    /// <exception cref="SwimException">
    /// The cluster is unavailable, or the name is unknown and <c>IfExists</c> isn't set. Deleting a recently deleted schedule succeeds.
    /// </exception>
    public Task<Schedule> DeleteScheduleAsync(ScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("delete a schedule");
        return _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).DeleteScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Starts a backfill, which runs up to 10,000 past occurrences of a schedule in order.</summary>
    /// <remarks>
    /// An occurrence is skipped if its run is still stored, but runs again if that run has been deleted. A new backfill replaces one that
    /// is in progress.
    /// </remarks>
    /// <param name="request">The schedule name and the period to run. Set <c>DryRun</c> to only count the occurrences.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The schedule, with the number of remaining occurrences in <c>BackfillLeft</c>.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, the period is invalid, or the cluster is unavailable.</exception>
    public Task<Schedule> BackfillScheduleAsync(BackfillScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (!request.DryRun) Transactions.Reject("start a backfill");
        return _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).BackfillScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Starts one run of a schedule immediately.</summary>
    /// <remarks>
    /// <para>
    /// The run starts even if the schedule is paused or another run is in progress. It receives the schedule's headers, not the caller's.
    /// Later occurrences apply the schedule's overlap policy to this run.
    /// </para>
    /// <para>
    /// If <c>RequestId</c> is empty, the client generates one so that its automatic retries take effect only once. Set <c>RequestId</c> if
    /// your own code might repeat the call.
    /// </para>
    /// </remarks>
    /// <param name="request">The name and namespace of the schedule.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that contains the ID of the run.</returns>
    /// <exception cref="SwimException">The schedule doesn't exist, or the cluster is unavailable.</exception>
    public Task<TriggerScheduleResponse> TriggerScheduleAsync(TriggerScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("trigger a schedule");
        Environment.Hooks.OnScheduleStarted(request.Name);
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Environment.NewKey() };
        return _caller.CallAsync(
            (invoker, call) => new Schedules.SchedulesClient(invoker).TriggerScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>Lists the schedules that running applications declare in code for a namespace.</summary>
    internal Task<ListDeclarationsResponse> ListDeclarationsAsync(string @namespace, CancellationToken cancel) => _caller.CallAsync(
        (invoker, call) => new Workers.WorkersClient(invoker).ListDeclarationsAsync(new() { Namespace = @namespace }, call), TimeSpan.Zero,
        cancel);

    /// <summary>Replaces all limits of a namespace. A submission that exceeds a limit fails with <c>NAMESPACE_LIMIT</c>.</summary>
    /// <param name="request">The namespace and its new limits. A limit that you don't set is removed.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The namespace's new limits.</returns>
    /// <exception cref="SwimException">The name or a limit is invalid, or the cluster is unavailable.</exception>
    public Task<NamespaceStatus> SetNamespaceAsync(SetNamespaceRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Namespaces.NamespacesClient(invoker).SetNamespaceAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Lists the namespaces that have limits.</summary>
    /// <param name="request">An empty request.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The limits and current usage of each namespace, ordered by name.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<ListNamespacesResponse> ListNamespacesAsync(ListNamespacesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync(
            (invoker, call) => new Namespaces.NamespacesClient(invoker).ListNamespacesAsync(request, call), TimeSpan.Zero, cancel);
}
