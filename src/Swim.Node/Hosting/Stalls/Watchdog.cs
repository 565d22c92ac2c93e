using Swim.Client;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Watches a node's two loops, its disk and the thread pool from a dedicated thread. While one of them makes no progress, the node isn't
/// ready and suspends itself, so that its peers take over. Design: docs/internals/state.md.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(1);

    private readonly StateLoop _state;
    private readonly MembershipLoop _membership;
    private readonly Incidents _incidents;
    private readonly LimitLog _log;
    private readonly StallTimes _times;
    private readonly Action<Exception> _onFatal;
    private readonly StallWatch _ofState = new();
    private readonly StallWatch _ofMembership = new();
    private readonly StallWatch _ofDisk = new();
    private readonly ThreadPoolWatch _ofThreadPool = new();
    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _thread;
    private volatile string? _stall;
    private volatile bool _hasOffender;

    public Watchdog(
        StateLoop state, MembershipLoop membership, Incidents incidents, LimitLog log, StallTimes times, Action<Exception> onFatal)
    {
        (_state, _membership, _incidents, _log, _times, _onFatal) = (state, membership, incidents, log, times, onFatal);
        _thread = new Thread(Run) { IsBackground = true, Name = "swim-watchdog" };
        state.Loop.OnThrowing = () => Blame(state.InHand.Subject);
        state.OffenderDeleted += incidents.Forget;
    }

    public required PendingIo Disk { get; init; }

    /// <summary>Describes the current stall, or is null if there is none.</summary>
    public string? Stall => _stall;

    private TimeSpan LoopTime => Math.Max(_ofState.Looks, _ofMembership.Looks) * _times.Period;

    // Half of the timeout is enough, because a loop that is waiting for the disk may have started its input a little earlier.
    private bool IsDiskToBlame => 2 * _ofDisk.Looks * _times.Period >= _times.Notice;

    public void Start() => _thread.Start();

    /// <summary>Stops watching, so that a node that has failed is never resumed.</summary>
    public void Stop() => _stop.Set();

    /// <inheritdoc/>
    public void Dispose()
    {
        _stop.Set();
        if (Thread.CurrentThread != _thread && _thread.IsAlive) _thread.Join();
    }

    // Writes a report on another thread with a timeout, because the application's logger or the disk may be the very thing that hangs.
    private static void Report(Action write) => Task.WaitAny([DedicatedThread.RunAsync(write)], ReportTimeout);

    private void Run()
    {
        try
        {
            while (!_stop.Wait(_times.Period)) Look();
        }
#pragma warning disable CA1031 // A node that nobody watches must not go on as if somebody did.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _onFatal(failure);
        }
    }

    private void Look()
    {
        var oldestIo = Disk.Oldest;
        _ofState.Look(_state.Loop.Steps, _state.InHand.Subject, _state.InHand.Passed);
        _ofMembership.Look(_membership.Loop.Steps);

        // The disk is sampled like a loop. An odd step count means that it is busy, and progress means that the oldest operation has
        // changed.
        _ofDisk.Look(steps: oldestIo == 0 ? 0 : 1, passed: oldestIo);
        _ofThreadPool.Look(ThreadPool.PendingWorkItemCount, ThreadPool.CompletedWorkItemCount, Environment.CpuUsage.TotalTime);

        var isStalled = LoopTime >= _times.Notice || _ofDisk.Looks * _times.Period >= _times.DiskNotice
            || _ofThreadPool.Looks * _times.Period >= _times.ThreadPoolNotice;
        if (isStalled && _stall is null) Begin();
        else if (!isStalled && _stall is not null) End();
        // A stall that the disk causes isn't fatal, because a restarted node would wait for the same disk.
        else if (LoopTime >= _times.End && !_state.WaitsForDisk && !IsDiskToBlame)
            throw new NodeStalledException($"{_stall} Start the node again.");
    }

    private void Begin()
    {
        var isLoopStalled = LoopTime >= _times.Notice;
        _stall = isLoopStalled ? ReportLoop() : ReportResource();

        // If only the disk or the thread pool has stalled and no peer can take over, the node keeps doing whatever it still can.
        if (!isLoopStalled && _membership.Members.Members.Values.Count(static member => member.IsLive) <= 1) return;
        _state.Loop.IsSuspended = true;
        _membership.Loop.IsSuspended = true;
        _state.Refusal = new Refused(RefusalReason.Unavailable, "STALLED", $"This node does not work. {_stall} Use another node.");
    }

    private string ReportLoop()
    {
        var isState = _ofState.Looks >= _ofMembership.Looks;
        var waitsForDisk = IsDiskToBlame || (isState && _state.WaitsForDisk);
        var culprit = isState && !waitsForDisk ? _ofState.Culprit : null;
        var where = waitsForDisk ? "waiting for the disk" : $"at {culprit?.ToString() ?? "no workflow or schedule"}";
        var (loop, seconds) = (isState ? "state" : "membership", (long)LoopTime.TotalSeconds);
        Report(() =>
        {
            _log.Stalled(loop, seconds, where);
            if (culprit is { } subject) Blame(subject);
        });
        return $"The {loop} loop stands still, {where}.";
    }

    private string ReportResource()
    {
        var stall = _ofDisk.Looks * _times.Period >= _times.DiskNotice
            ? "The node's disk isn't responding. Check its volume."
            : "The thread pool is blocked. Look for synchronous waits in the application.";
        Report(() => _log.ResourceStalled(stall));
        return stall;
    }

    // Resumes the node. A workflow can be quarantined only by a restart, because state that was derived from it exists throughout the core.
    private void End()
    {
        if (_hasOffender) throw new NodeStalledException($"{_stall} That was the second time: start the node again to set it aside.");
        Report(() => _log.Moves());
        _state.Refusal = null;
        _membership.Loop.IsSuspended = false;
        _state.Loop.IsSuspended = false;
        _stall = null;
    }

    private void Blame(Subject subject)
    {
        if (subject == default) return;
        var isSecond = _incidents.Note(subject.Id, HostClock.Now.WallMs);
        if (isSecond) _hasOffender = true;
        _log.Blamed(subject.ToString(), isSecond ? "It is set aside from the next start on" : "If it does so again, it is set aside");
    }
}
