using System.Diagnostics;
using Swim.Core.Membership;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Takes this node out of its cluster: has it own nothing, waits until others know that, have what it held, and nothing runs here, says farewell, and
/// ends the node. Outlives the call that began it. Safe to use from several threads.
/// </summary>
internal sealed class Departure(
    StateLoop state, MembershipLoop membership, EphemeralLog log, TimeProvider clock, Func<Task> end, CancellationToken stopping)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    // Whoever asked may be between two calls, and is still to hear the answer.
    private static readonly TimeSpan AskTime = TimeSpan.FromSeconds(5), AnswerTime = TimeSpan.FromMilliseconds(300);
    private readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private bool _isWatching;
    private bool _isWanted;
    private bool _isEnding;

    /// <summary>True once the node holds nothing and has said farewell.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>Begins to leave, or stays after all. Too late to stay once <see cref="HasLeft"/>.</summary>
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

    /// <summary>Somebody is being told that the node has left.</summary>
    public void OnTold() => _told.TrySetResult();

    /// <summary>
    /// For an ephemeral node that is about to stop: leaves, and after <paramref name="time"/> says farewell whatever it still holds, so
    /// that no dead member remains. The last member says what is lost. The caller stops the node.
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

        // One that has not joined holds nothing.
        if (membership.IsReady && !HasLeft) await HandOverAsync(time, cancel).ConfigureAwait(false);
        if (!HasLeft) membership.Leave();
        if (!HasLeft && !membership.Members.Members.Values.Any(KeepsData)) await TellOfLossAsync().ConfigureAwait(false);
        await Task.Delay(AnswerTime, CancellationToken.None).ConfigureAwait(false);
    }

    private static bool KeepsData(MemberRecord member) => member.State != MemberState.Left
        && (!member.Meta.IsEphemeral || (member.State != MemberState.Dead && !member.Meta.IsLeaving));

    // A loop that stands still never answers, and the stop must not wait for it for long.
    private async Task TellOfLossAsync()
    {
        if (!membership.IsReady) return;
        var look = state.LookAsync();
        await ((Task)look).WaitAsync(AskTime, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (look is { IsCompletedSuccessfully: true, Result.WorkflowsRunning: > 0 and var open }) log.JobsLost(open);
    }

    // It also waits where all others leave or are dead: the platform may be starting their successors.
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

    // A loop that stands still never answers, and the farewell must not wait for it.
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
            // The node stops for another reason; started again it is a member as before.
            return;
        }
        catch
        {
            // Whoever asks again begins a new watch.
            lock (_lock) _isWatching = false;
            throw;
        }

        if (HasLeft) await end().ConfigureAwait(false);
    }

    // True when there is nothing to wait for any more.
    private async Task<bool> TryLeaveAsync()
    {
        var look = await state.LookAsync().WaitAsync(stopping).ConfigureAwait(false);
        // One whose leaving nobody has heard of would be taken for dead, and keep its place for ever.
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
