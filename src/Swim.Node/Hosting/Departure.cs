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
/// <item>Tell the members that this node has left.</item>
/// <item>Stop the node.</item>
/// </list>
/// </remarks>
internal sealed class Departure(
    StateLoop state, MembershipLoop membership, EphemeralLog log, TimeProvider clock, Func<Task> end, CancellationToken stopping)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    // The caller that requested the leave polls, and may be between two calls. The node waits for its next call, and then for the response
    // to be sent.
    private static readonly TimeSpan AskTime = TimeSpan.FromSeconds(5), AnswerTime = TimeSpan.FromMilliseconds(300);
    private readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private bool _isWatching;
    private bool _isWanted;
    private bool _isEnding;

    /// <summary>True once the node has handed over all its data and has told the members that it has left.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>Starts or cancels leaving. It is too late to cancel once <see cref="HasLeft"/> is true.</summary>
    public void Want(bool leave)
    {
        lock (_lock)
        {
            if (HasLeft || _isEnding) return;
            _isWanted = leave;
            state.SetDraining(leave, membership.AnnounceLeaving);
            if (!leave || _isWatching) return;
            _isWatching = true;
        }

        _ = membership.Faults.TryAsync("Leaving the cluster", WatchAsync);
    }

    /// <summary>Records that a caller is being told that the node has left, so the node can stop.</summary>
    public void OnTold() => _told.TrySetResult();

    /// <summary>
    /// Leaves the cluster during the shutdown of an ephemeral node. After <paramref name="time"/>, the node leaves even if it still has
    /// data, so that it doesn't remain as a dead member. The last member logs how many jobs are lost. The caller must stop the node
    /// afterward.
    /// </summary>
    public async Task LeaveAtEndAsync(TimeSpan time, CancellationToken cancel)
    {
        if (membership.Members.Members.Values.Count(static member => member.State != MemberState.Left) <= 1)
        {
            if (!HasLeft) await TellOfLossAsync().ConfigureAwait(false);
            return;
        }

        lock (_lock)
        {
            _isEnding = true;
            _isWanted = true;
        }

        // A node that hasn't joined has no data to hand over.
        if (membership.IsReady && !HasLeft) await HandOverAsync(time, cancel).ConfigureAwait(false);
        if (!HasLeft) membership.Leave();
        if (!HasLeft && !membership.Members.Members.Values.Any(KeepsData)) await TellOfLossAsync().ConfigureAwait(false);
        await Task.Delay(AnswerTime, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Returns true if a member's data will survive: it has a persistent disk, or it is up and isn't leaving.</summary>
    private static bool KeepsData(MemberRecord member) => member.State != MemberState.Left
        && (!member.Meta.IsEphemeral || (member.State != MemberState.Dead && !member.Meta.IsLeaving));

    // A stalled state loop never responds, so the wait has a timeout.
    private async Task TellOfLossAsync()
    {
        if (!membership.IsReady) return;
        var look = state.LookAsync();
        await ((Task)look).WaitAsync(AskTime, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (look is { IsCompletedSuccessfully: true, Result.WorkflowsRunning: > 0 and var open }) log.JobsLost(open);
    }

    // This waits even if all other members are leaving or dead, because the platform may be starting their replacements.
    private async Task HandOverAsync(TimeSpan time, CancellationToken cancel)
    {
        log.Leaves((long)Math.Max(0, time.TotalSeconds));
        state.SetDraining(true, membership.AnnounceLeaving);
        var begun = Stopwatch.GetTimestamp();
        try
        {
            while (!await TryLeaveAsync().WaitAsync(Left(), cancel).ConfigureAwait(false) && Left() > TimeSpan.Zero)
                await Task.Delay(LookPeriod, cancel).ConfigureAwait(false);
        }
        catch (Exception over) when (over is TimeoutException or OperationCanceledException)
        {
            // The time is up.
        }

        if (!HasLeft) log.LeavesEarly(await WhatIsLeftAsync().ConfigureAwait(false));

        TimeSpan Left() => new(Math.Max(0, (time - Stopwatch.GetElapsedTime(begun)).Ticks));
    }

    // A stalled state loop never responds, and must not keep the node from leaving, so the wait has a timeout.
    private async Task<string> WhatIsLeftAsync()
    {
        var look = state.LookAsync();
        var missing = state.LookAtHandoffAsync();
        await Task.WhenAny(missing, Task.Delay(AnswerTime, CancellationToken.None)).ConfigureAwait(false);
        if (!missing.IsCompletedSuccessfully) return "it is too busy to say what is left";
        var members = membership.Members.Members;
        var names = (await missing.ConfigureAwait(false)).Keys.Select(id => members.GetValueOrDefault(id)?.Meta.Name ?? id.ToString());
        var held = await look.ConfigureAwait(false);
        return $"{held.HandoffBuckets} buckets wait for {string.Join(", ", names.DefaultIfEmpty("an owner"))}, and {held.TasksRunning} tasks still run";
    }

    private async Task WatchAsync()
    {
        try
        {
            while (!await TryLeaveAsync().ConfigureAwait(false)) await Task.Delay(LookPeriod, stopping).ConfigureAwait(false);
            if (HasLeft) await Task.WhenAny(_told.Task, Task.Delay(AskTime, clock, stopping)).ConfigureAwait(false);
            await Task.Delay(AnswerTime, clock, stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The node is stopping for another reason. After a restart, it is a normal member again.
            return;
        }
        catch
        {
            // Let the next request to leave start over.
            lock (_lock) _isWatching = false;
            throw;
        }

        if (HasLeft) await end().ConfigureAwait(false);
    }

    // Returns true if there is nothing more to wait for, because the node has left or leaving was cancelled.
    private async Task<bool> TryLeaveAsync()
    {
        var look = await state.LookAsync().WaitAsync(stopping).ConfigureAwait(false);
        // If no other member knew that this node is leaving, the cluster would consider it dead, and keep it on the ring forever.
        var isHeard = await membership.IsHeardAsync().WaitAsync(stopping).ConfigureAwait(false);
        lock (_lock)
        {
            if (!_isWanted)
            {
                _isWatching = false;
                return true;
            }

            if (!look.HasLeftNothing || !isHeard) return false;
            HasLeft = true;
        }

        membership.Leave();
        return true;
    }
}
