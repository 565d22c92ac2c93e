using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Looks at the two loops of a node from a thread of its own. While one stands still the node is not healthy, refuses commands, and is
/// silent towards its members, so that they take over. Design: docs/internals/state.md.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private readonly StateLoop _state;
    private readonly MembershipLoop _membership;
    private readonly Incidents _incidents;
    private readonly LimitLog _log;
    private readonly StallTimes _times;
    private readonly Action<Exception> _onFatal;
    private readonly StallWatch _ofState = new();
    private readonly StallWatch _ofMembership = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _thread;
    private volatile string? _stall;
    private bool _hasOffender;

    public Watchdog(
        StateLoop state, MembershipLoop membership, Incidents incidents, LimitLog log, StallTimes times, Action<Exception> onFatal)
    {
        (_state, _membership, _incidents, _log, _times, _onFatal) = (state, membership, incidents, log, times, onFatal);
        _thread = new Thread(Run) { IsBackground = true, Name = "swim-watchdog" };
        state.Loop.OnThrowing = () => Blame(state.InHand.Subject);
        state.OffenderDeleted += incidents.Forget;
    }

    /// <summary>Which loop stands still and at what, as a sentence; null while both move.</summary>
    public string? Stall => _stall;

    public void Start() => _thread.Start();

    /// <inheritdoc/>
    public void Dispose()
    {
        _stop.Cancel();
        if (Thread.CurrentThread != _thread && _thread.IsAlive) _thread.Join();
        _stop.Dispose();
    }

    private void Run()
    {
        try
        {
            var stop = _stop.Token.WaitHandle;
            while (!stop.WaitOne(_times.Period)) Look();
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
        _ofState.Look(_state.Loop.Steps, _state.InHand.Subject, _state.InHand.Passed);
        _ofMembership.Look(_membership.IsSilenced ? 0 : _membership.Loop.Steps);
        var time = Math.Max(_ofState.Looks, _ofMembership.Looks) * _times.Period;
        if (_stall is null && time >= _times.Notice) Begin(time);
        else if (_stall is not null && time < _times.Notice) End();
        // A new process would wait for the same disk.
        else if (time >= _times.End && !_state.WaitsForDisk) throw new NodeStalledException($"{_stall} Start the node again.");
    }

    private void Begin(TimeSpan time)
    {
        var isState = _ofState.Looks >= _ofMembership.Looks;
        var culprit = isState ? _ofState.Culprit : null;
        var where = isState && _state.WaitsForDisk ? "waiting for the disk" : $"at {culprit?.ToString() ?? "no workflow or schedule"}";
        var loop = isState ? "state" : "membership";
        _log.Stalled(loop, (long)time.TotalSeconds, where);
        if (culprit is { } subject) Blame(subject);
        _stall = $"The {loop} loop stands still, {where}.";
        _state.Refusal = new Refused(RefusalReason.Unavailable, "STALLED", $"This node does not work. {_stall} Use another node.");
        if (isState) _membership.Silence();
    }

    // What was derived of an offender is in every part of the core, so only a new start sets it aside.
    private void End()
    {
        if (_hasOffender) throw new NodeStalledException($"{_stall} That was the second time: start the node again to set it aside.");
        _log.Moves();
        _stall = null;
        _state.Refusal = null;
        _membership.Resume();
    }

    private void Blame(Subject subject)
    {
        if (subject == default) return;
        var isSecond = _incidents.Note(subject.Id, HostClock.Now.WallMs);
        _hasOffender |= isSecond;
        _log.Blamed(subject.ToString(), isSecond ? "It is set aside from the next start on" : "If it does so again, it is set aside");
    }
}
