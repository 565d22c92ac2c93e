using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.State;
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
    private readonly IncidentStore _incidents;
    private readonly LimitLog _log;
    private readonly StallTimes _times;
    private readonly Action<Exception> _onFatal;
    private readonly StallDetector _stateStall = new();
    private readonly StallDetector _membershipStall = new();
    private readonly StallDetector _diskStall = new();
    private readonly ThreadPoolMonitor _threadPoolStall = new();
    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _thread;
    private volatile string? _stall;
    private volatile bool _isQuarantinePending;

    public Watchdog(
        StateLoop state, MembershipLoop membership, IncidentStore incidents, LimitLog log, StallTimes times, Action<Exception> onFatal)
    {
        (_state, _membership, _incidents, _log, _times, _onFatal) = (state, membership, incidents, log, times, onFatal);
        _thread = new Thread(Run) { IsBackground = true, Name = "swim-watchdog" };
        state.Loop.OnThrowing = () => Blame(state.CurrentWork.Subject);
        state.QuarantinedWorkflowDeleted += incidents.Remove;
    }

    public required PendingIo Disk { get; init; }

    /// <summary>Describes the current stall, or is null if there is none.</summary>
    public string? Stall => _stall;

    private TimeSpan LoopStallTime => Math.Max(_stateStall.StalledSamples, _membershipStall.StalledSamples) * _times.Period;

    // Half of the timeout is enough, because a loop that is waiting for the disk may have started its input a little earlier.
    private bool IsDiskToBlame => 2 * _diskStall.StalledSamples * _times.Period >= _times.LoopTimeout;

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
            while (!_stop.Wait(_times.Period)) Check();
        }
#pragma warning disable CA1031 // A node that nobody watches must not go on as if somebody did.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _onFatal(failure);
        }
    }

    private void Check()
    {
        var oldestIo = Disk.Oldest;
        _stateStall.Sample(_state.Loop.Steps, _state.CurrentWork.Subject, _state.CurrentWork.Passed);
        _membershipStall.Sample(_membership.Loop.Steps);

        // The disk is sampled like a loop. An odd step count means that it is busy, and progress means that the oldest operation has
        // changed.
        _diskStall.Sample(steps: oldestIo == 0 ? 0 : 1, progress: oldestIo);
        _threadPoolStall.Sample(ThreadPool.PendingWorkItemCount, ThreadPool.CompletedWorkItemCount, Environment.CpuUsage.TotalTime);

        var isStalled = LoopStallTime >= _times.LoopTimeout || _diskStall.StalledSamples * _times.Period >= _times.DiskTimeout
            || _threadPoolStall.StalledSamples * _times.Period >= _times.ThreadPoolTimeout;
        if (isStalled && _stall is null) OnStallStarted();
        else if (!isStalled && _stall is not null) OnStallEnded();
        // A stall that the disk causes isn't fatal, because a restarted node would wait for the same disk.
        else if (LoopStallTime >= _times.FatalTimeout && !_state.WaitsForDisk && !IsDiskToBlame)
            throw new NodeStalledException($"{_stall} Start the node again.");
    }

    private void OnStallStarted()
    {
        var isLoopStalled = LoopStallTime >= _times.LoopTimeout;
        _stall = isLoopStalled ? ReportLoop() : ReportResource();

        // If only the disk or the thread pool has stalled and no peer can take over, the node keeps doing whatever it still can.
        if (!isLoopStalled && _membership.Members.Members.Values.Count(static member => member.IsLive) <= 1) return;
        _state.Loop.IsSuspended = true;
        _membership.Loop.IsSuspended = true;

        // Error: STALLED (unavailable). The node [hangs](docs/operations/troubleshooting.md#a-node-hangs).
        // Remedy: Fix the cause in its log. If it doesn't recover, restart it.
        _state.Rejection = new Refused(RefusalReason.Unavailable, "STALLED", $"This node does not work. {_stall} Use another node.");
    }

    private string ReportLoop()
    {
        var isState = _stateStall.StalledSamples >= _membershipStall.StalledSamples;
        var waitsForDisk = IsDiskToBlame || (isState && _state.WaitsForDisk);
        var culprit = isState && !waitsForDisk ? _stateStall.Culprit : null;
        var where = waitsForDisk ? "waiting for the disk" : $"at {culprit?.ToString() ?? "no workflow or schedule"}";
        var (loop, seconds) = (isState ? "state" : "membership", (long)LoopStallTime.TotalSeconds);
        Report(() =>
        {
            _log.Stalled(loop, seconds, where);
            if (culprit is { } subject) Blame(subject);
        });
        return $"The {loop} loop stands still, {where}.";
    }

    private string ReportResource()
    {
        var stall = _diskStall.StalledSamples * _times.Period >= _times.DiskTimeout
            ? "The node's disk isn't responding. Check its volume."
            : "The thread pool is blocked. Look for synchronous waits in the application.";
        Report(() => _log.ResourceStalled(stall));
        return stall;
    }

    // Resumes the node. A workflow can be quarantined only by a restart, because state that was derived from it exists throughout the core.
    private void OnStallEnded()
    {
        if (_isQuarantinePending)
            throw new NodeStalledException($"{_stall} That was the second time: start the node again to set it aside.");
        Report(() => _log.Moves());
        _state.Rejection = null;
        _membership.Loop.IsSuspended = false;
        _state.Loop.IsSuspended = false;
        _stall = null;
    }

    private void Blame(Subject subject)
    {
        if (subject == default) return;
        var isSecond = _incidents.Record(subject.Id, HostClock.Now.WallMs);
        if (isSecond) _isQuarantinePending = true;
        _log.Blamed(subject.ToString(), isSecond ? "It is set aside from the next start on" : "If it does so again, it is set aside");
    }
}
