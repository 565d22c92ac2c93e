using System.Diagnostics;
using Swim.Core.Membership;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Removes this node from its cluster gracefully, for <c>swim leave</c> or for the shutdown of an ephemeral node. The process continues
/// after the call that started it has returned. This class is thread-safe.
/// </summary>
/// <remarks>
/// The steps are:
/// <list type="number">
/// <item>Announce that this node is leaving, so that it owns no buckets and gets no new tasks.</item>
/// <item>Wait until another member knows that, the new owners have all its data, and no tasks are running.</item>
/// <item>Stay after all if leaving would strand work with <c>consistency: majority</c>, unless forced to leave or shutting down.</item>
/// <item>Hand over the counts of limits, and tell the members that this node has left.</item>
/// <item>Stop the node.</item>
/// </list>
/// </remarks>
internal sealed class LeaveCoordinator(
    StateLoop state, MembershipLoop membership, EphemeralLog log, TimeProvider clock,
    Func<CancellationToken, Task<StrandedWork>> findStranded, Func<Task> stopNode, CancellationToken stopping)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    // The caller that requested the leave polls, and may be between two calls. The node waits for its next call, and then for the response
    // to be sent.
    private static readonly TimeSpan CallerWaitTime = TimeSpan.FromSeconds(5), ResponseTime = TimeSpan.FromMilliseconds(300);
    private readonly TaskCompletionSource _callerNotified = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private bool _isPolling;
    private bool _isLeaveRequested;
    private bool _isForced;
    private bool _isShuttingDown;

    // True once all data is handed over, so that the node leaves in any case. `HasLeft` follows after the handover of limits.
    private volatile bool _isCommitted;

    /// <summary>True once the node has handed over all its data and has told the members that it has left.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>The work that made the node abandon its latest attempt to leave, or null.</summary>
    public StrandedWork? StayedFor { get; private set; }

    /// <summary>Returns the work that forbids starting to leave, or null if there is none or the node is already leaving.</summary>
    public async Task<StrandedWork?> FindObstacleAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            if (_isLeaveRequested) return null;
        }

        return await findStranded(cancel).ConfigureAwait(false) is { IsEmpty: false } stranded ? stranded : null;
    }

    /// <summary>
    /// Starts or cancels leaving. It is too late to cancel once the data is handed over. <paramref name="force"/> stays in effect
    /// until leaving is cancelled.
    /// </summary>
    public void SetLeaving(bool leave, bool force = false)
    {
        lock (_lock)
        {
            if (_isCommitted || _isShuttingDown) return;
            (_isLeaveRequested, _isForced, StayedFor) = (leave, leave && (_isForced || force), null);
            state.SetDraining(leave, membership.AnnounceLeaving);
            if (!leave || _isPolling) return;
            _isPolling = true;
        }

        _ = membership.Faults.TryAsync("Leaving the cluster", LeaveAndStopAsync);
    }

    /// <summary>Records that a caller is being told that the node has left, so the node can stop.</summary>
    public void OnCallerNotified() => _callerNotified.TrySetResult();

    /// <summary>
    /// Leaves the cluster during the shutdown of an ephemeral node. After <paramref name="time"/>, the node leaves even if it still has
    /// data, so that it doesn't remain as a dead member. The last member logs how many jobs are lost. The caller must stop the node
    /// afterward.
    /// </summary>
    public async Task LeaveOnShutdownAsync(TimeSpan time, CancellationToken cancel)
    {
        if (membership.Members.Members.Values.Count(static member => member.State != MemberState.Left) <= 1)
        {
            if (!_isCommitted) await LogLostJobsAsync().ConfigureAwait(false);
            return;
        }

        lock (_lock)
        {
            _isShuttingDown = true;
            _isLeaveRequested = true;
        }

        // The search only produces a warning, so it gets no more time than the shutdown takes anyway.
        using var searchTime = new CancellationTokenSource();
        var search = membership.IsReady && !_isCommitted ? LogStrandedAsync(searchTime.Token) : Task.CompletedTask;

        // A node that hasn't joined has no data to hand over.
        if (membership.IsReady && !_isCommitted) await HandOverAsync(time, cancel).ConfigureAwait(false);

        // The time may be up during the handover of limits, before the announcement. A second one is ignored.
        membership.Leave();
        if (!_isCommitted && !membership.Members.Members.Values.Any(KeepsData)) await LogLostJobsAsync().ConfigureAwait(false);
        await Task.Delay(ResponseTime, CancellationToken.None).ConfigureAwait(false);
        await searchTime.CancelAsync().ConfigureAwait(false);
        await search.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task LogStrandedAsync(CancellationToken cancel)
    {
        if (await findStranded(cancel).ConfigureAwait(false) is { IsEmpty: false } stranded) log.StrandsWork(stranded.Describe());
    }

    /// <summary>Returns true if a member's data will survive: it has a persistent disk, or it is up and isn't leaving.</summary>
    private static bool KeepsData(MemberRecord member) => member.State != MemberState.Left
        && (!member.Meta.IsEphemeral || (member.State != MemberState.Dead && !member.Meta.IsLeaving));

    // A stalled state loop never responds, so the wait has a timeout.
    private async Task LogLostJobsAsync()
    {
        if (!membership.IsReady) return;
        var snapshot = state.GetSnapshotAsync();
        await ((Task)snapshot).WaitAsync(CallerWaitTime, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (snapshot is { IsCompletedSuccessfully: true, Result.WorkflowsRunning: > 0 and var open }) log.JobsLost(open);
    }

    // This waits even if all other members are leaving or dead, because the platform may be starting their replacements.
    private async Task HandOverAsync(TimeSpan time, CancellationToken cancel)
    {
        log.Leaves((long)Math.Max(0, time.TotalSeconds));
        state.SetDraining(true, membership.AnnounceLeaving);
        var startedAt = Stopwatch.GetTimestamp();
        try
        {
            while (!await TryLeaveAsync().WaitAsync(Remaining(), cancel).ConfigureAwait(false) && Remaining() > TimeSpan.Zero)
                await Task.Delay(PollPeriod, cancel).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException)
        {
            // The time is up.
        }

        if (!_isCommitted) log.LeavesEarly(await DescribeRemainingWorkAsync().ConfigureAwait(false));

        TimeSpan Remaining() => new(Math.Max(0, (time - Stopwatch.GetElapsedTime(startedAt)).Ticks));
    }

    // A stalled state loop never responds, and must not keep the node from leaving, so the wait has a timeout.
    private async Task<string> DescribeRemainingWorkAsync()
    {
        var snapshot = state.GetSnapshotAsync();
        var missing = state.GetPendingHandoffAsync();
        await Task.WhenAny(missing, Task.Delay(ResponseTime, CancellationToken.None)).ConfigureAwait(false);
        if (!missing.IsCompletedSuccessfully) return "it is too busy to say what is left";
        if (await missing.ConfigureAwait(false) is not { } owners || await snapshot.ConfigureAwait(false) is not { } current)
            return "it has stopped, and can't say what is left";
        var members = membership.Members.Members;
        var names = owners.Keys.Select(id => members.GetValueOrDefault(id)?.Meta.Name ?? id.ToString());
        return $"{current.HandoffBuckets} buckets wait for {string.Join(", ", names.DefaultIfEmpty("an owner"))}, and {current.TasksRunning} tasks still run";
    }

    private async Task LeaveAndStopAsync()
    {
        try
        {
            while (!await TryLeaveAsync().ConfigureAwait(false)) await Task.Delay(PollPeriod, stopping).ConfigureAwait(false);
            if (_isCommitted) await Task.WhenAny(_callerNotified.Task, Task.Delay(CallerWaitTime, clock, stopping)).ConfigureAwait(false);
            await Task.Delay(ResponseTime, clock, stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The node is stopping for another reason. After a restart, it is a normal member again.
            return;
        }
        catch
        {
            // Let the next request to leave start over.
            lock (_lock) _isPolling = false;
            throw;
        }

        if (_isCommitted) await stopNode().ConfigureAwait(false);
    }

    // Returns true if there is nothing more to wait for, because the node has left or leaving was cancelled.
    private async Task<bool> TryLeaveAsync()
    {
        var isHandedOver = await IsHandedOverAsync().ConfigureAwait(false);
        StrandedWork? stranded = null;
        if (isHandedOver && !Volatile.Read(ref _isShuttingDown))
        {
            // Another voter may have begun to leave since the request was checked.
            stranded = await findStranded(stopping).ConfigureAwait(false);
            isHandedOver = await IsHandedOverAsync().ConfigureAwait(false);
        }

        lock (_lock)
        {
            if (stranded is { IsEmpty: false } && _isLeaveRequested && !_isForced && !_isShuttingDown)
            {
                (_isLeaveRequested, StayedFor) = (false, stranded);
                state.SetDraining(false, membership.AnnounceLeaving);
                log.StaysAsVoter(stranded.Describe());
            }

            if (!_isLeaveRequested)
            {
                _isPolling = false;
                return true;
            }

            if (!isHandedOver) return false;
            _isCommitted = true;
        }

        if (stranded is { IsEmpty: false }) log.StrandsWork(stranded.Describe());
        else if (stranded is { IsComplete: false }) log.LeavesUnchecked();
        await state.HandOverLimitsAsync().ConfigureAwait(false);
        membership.Leave();
        HasLeft = true;
        return true;
    }

    private async Task<bool> IsHandedOverAsync()
    {
        var snapshot = await state.GetSnapshotAsync().WaitAsync(stopping).ConfigureAwait(false);
        // If no other member knew that this node is leaving, the cluster would consider it dead, and keep it on the ring forever.
        return await membership.IsAnnouncementKnownAsync().WaitAsync(stopping).ConfigureAwait(false)
            && snapshot is { IsHandoffComplete: true };
    }
}
