using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Client;

/// <content>Schedules and namespaces. Each call throws <see cref="SwimException"/> as its .proto file says.</content>
public sealed partial class SwimClient
{
    private readonly ScheduleWarnings _scheduleWarnings = new();

    /// <summary>Saves a schedule, and logs its warnings. With <c>DryRun</c> it only returns the next ticks.</summary>
    public async Task<Schedule> CreateScheduleAsync(CreateScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return await SaveScheduleAsync(request, [.. request.Headers.Keys], cancel).ConfigureAwait(false);
    }

    /// <summary>Saves a schedule. A change to a header that is not in <paramref name="explicitHeaders"/> gets a warning.</summary>
    internal async Task<Schedule> SaveScheduleAsync(
        CreateScheduleRequest request, IEnumerable<string> explicitHeaders, CancellationToken cancel)
    {
        request = request.Clone();
        OlderNodes.Guard(request);
        if (!request.DryRun) Surroundings.Hooks.OnScheduleStarted(request.Name);
        try
        {
            var saved = await _caller.CallAsync(
                (to, call) => new Schedules.SchedulesClient(to).CreateScheduleAsync(request, call), TimeSpan.Zero, cancel)
                .ConfigureAwait(false);
            if (!request.DryRun) _scheduleWarnings.Log(_caller.Log, request.Namespace, saved, explicitHeaders);
            return saved;
        }
        catch (SwimException refusal) when (OlderNodes.Explain(refusal, request) is { } tooOld)
        {
            throw tooOld;
        }
    }

    /// <summary>One schedule.</summary>
    public Task<Schedule> GetScheduleAsync(ScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).GetScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>One page of the schedules of a namespace.</summary>
    public Task<ListSchedulesResponse> ListSchedulesAsync(ListSchedulesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).ListSchedulesAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Its ticks have no runs until it is resumed.</summary>
    public Task<Schedule> PauseScheduleAsync(ScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).PauseScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>It goes on with the next tick.</summary>
    public Task<Schedule> ResumeScheduleAsync(ScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).ResumeScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Deletes a schedule; its runs stay.</summary>
    public Task<Schedule> DeleteScheduleAsync(ScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).DeleteScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>Runs past ticks.</summary>
    public Task<Schedule> BackfillScheduleAsync(BackfillScheduleRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Schedules.SchedulesClient(to).BackfillScheduleAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>
    /// Starts one run now, however often the call is repeated. With <c>CountForOverlap</c>, ticks treat it as the last run until it ends.
    /// </summary>
    public Task<TriggerScheduleResponse> TriggerScheduleAsync(TriggerScheduleRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Surroundings.Hooks.OnScheduleStarted(request.Name);
        EnqueueWarnings.CheckTransaction("a run of a schedule");
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Surroundings.NewKey() };
        return _caller.CallAsync(
            (to, call) => new Schedules.SchedulesClient(to).TriggerScheduleAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>The schedules that the running applications declare in a namespace.</summary>
    internal Task<ListDeclarationsResponse> ListDeclarationsAsync(string @namespace, CancellationToken cancel) => _caller.CallAsync(
        (to, call) => new Workers.WorkersClient(to).ListDeclarationsAsync(new() { Namespace = @namespace }, call), TimeSpan.Zero, cancel);

    /// <summary>Replaces the limits of a namespace.</summary>
    public Task<NamespaceStatus> SetNamespaceAsync(SetNamespaceRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Namespaces.NamespacesClient(to).SetNamespaceAsync(request, call), TimeSpan.Zero, cancel);

    /// <summary>The namespaces that have limits, with what they use.</summary>
    public Task<ListNamespacesResponse> ListNamespacesAsync(ListNamespacesRequest request, CancellationToken cancel = default) =>
        _caller.CallAsync((to, call) => new Namespaces.NamespacesClient(to).ListNamespacesAsync(request, call), TimeSpan.Zero, cancel);
}
