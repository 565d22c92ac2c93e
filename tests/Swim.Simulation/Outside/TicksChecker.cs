using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Outside;

/// <summary>
/// Of a schedule that catches up on all ticks, none runs early and none is left out. After the heal they are on time again. That a tick
/// has only one run is for <see cref="EffectKeysChecker"/>.
/// </summary>
internal sealed class TicksChecker(Simulator simulator, Transcript transcript) : IChecker, IObserver
{
    public const string Schedule = "steady";

    /// <summary>The effect of a tick is this, followed by its time.</summary>
    public const string Prefix = "tick ";

    public const long PeriodMs = 5_000;

    private const long UsualSkewMs = 200;

    // A tick that was within the window when it fired may be stored this much later.
    private const long ForwardingMsMax = 5_000;

    private readonly List<(long Ms, HandlerCall Call)> _ticks = [];
    private readonly Dictionary<long, WorkflowId> _runs = [];
    private readonly List<(long FromMs, long ToMs, long WallMs)> _advances = [];
    private readonly HashSet<long> _dueByOwnersClock = [];
    private long _latestOwnerMs;
    private long _savedWallMs;
    private int _read;

    public static WorkflowId ScheduleId { get; } = new ScheduleCommand(Caller.Namespace, Schedule, ScheduleAction.Get).Id;

    /// <summary>Its catch-up window.</summary>
    public long WindowMs => Math.Min(60_000, (long)simulator.World.Retention.Grace.TotalMilliseconds);

    public string Name => "EachTickRuns";

    public bool IsEventual => true;

    /// <summary>When the schedule was acknowledged, in true time; null before.</summary>
    public long? SavedMs { get; set; }

    /// <summary>Gives the first tick after the heal that was on time, or null.</summary>
    public long? FirstOnTime(Simulator cluster)
    {
        // A clock that was set back by a few seconds runs slower until it agrees.
        var earlyMs = Math.Min(transcript.Skew.TotalMilliseconds, 2 * Everything.Operators.LargeStepMs);
        return Ticks().Where(run => run.Call.At > cluster.HealedAt)
            .Where(run => run.Call.TrueMs - run.Ms is var late && late >= -earlyMs && late <= RecoveryChecker.Tolerance.TotalMilliseconds)
            .Select(static run => (long?)run.Ms).FirstOrDefault();
    }

    public string? FindViolation(Simulator cluster)
    {
        if (SavedMs is not { } saved || FirstOnTime(cluster) is not { } last) return "no tick after the heal was on time";
        var skewMs = Math.Min(transcript.Skew.TotalMilliseconds, cluster.Evidence.ClockErrorMsOf(ScheduleId) + UsualSkewMs);
        if (Ticks().Find(run => run.Call.TrueMs < run.Ms - skewMs && !WasDueByWrongClock(run.Ms, run.Call)).Call is { } early)
            return $"{early.Effect} ran at {early.At}";
        var ran = Ticks().Select(static run => run.Ms).ToHashSet();
        for (var tick = last; tick > Math.Max(saved, _savedWallMs); tick -= PeriodMs)
        {
            if (!ran.Contains(tick) && !IsExcused(tick))
                return $"the tick at {Rfc3339Text.Format(tick)} has not run";
        }

        return null;
    }

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Definition && CellPayloads.Definition(cell).Key is var key && key.Split('/') is [_, Schedule, _])
            OnSubmitted(Timetables.OccurrenceOf(key)!.Value, cell.Key.Workflow);
        if (cell.Key.Workflow != ScheduleId) return;
        if (cell.Key.Kind == CellKind.Schedule && CellPayloads.Read(cell, StoredSchedule.Read) is not null)
            _savedWallMs = Math.Max(_savedWallMs, now.WallMs);
        if (cell.Key.Kind != CellKind.ScheduleProgress || cell.Key.Subkey != default) return;
        var before = Owners.Cells(simulator.Nodes[node], ScheduleId)!.Find(CellKind.ScheduleProgress, default);
        _advances.Add((before is null ? 0 : TickOf(before), TickOf(cell), now.WallMs));

        static long TickOf(Cell progress) => CellPayloads.Read(progress, ScheduleProgress.Read).TickMs;
    }

    // An owner whose clock is ahead can submit ticks, and have its clock corrected before it writes anything to the schedule.
    private void OnSubmitted(long tick, WorkflowId run)
    {
        _runs[tick] = run;
        var owners = simulator.UpNodes.Where(static node => Owners.Cells(node, ScheduleId) is not null);
        _latestOwnerMs = owners.Select(static node => node.Replica!.Internals().Turn.Now.WallMs).Append(_latestOwnerMs).Max();
        if (tick <= _latestOwnerMs && _latestOwnerMs - tick <= WindowMs + ForwardingMsMax) _dueByOwnersClock.Add(tick);
    }

    private bool WasDueByWrongClock(long tick, HandlerCall call) => _dueByOwnersClock.Contains(tick)
        && tick - call.TrueMs <= transcript.Skew.TotalMilliseconds && simulator.Excuses.Use(Excuse.TickDueAfterClockJump, tick);

    // A node may pass over a tick only if its own clock showed the tick to be outside the window.
    private bool IsExcused(long tick) => _runs.TryGetValue(tick, out var run) && simulator.Evidence.Writes.SubmissionsOf(run).Any()
        ? simulator.Evidence.LostAllCopies(run) && simulator.Excuses.Use(Excuse.AllCopiesLost, run)
        : _advances.Exists(advance => advance.FromMs < tick && tick < advance.ToMs && advance.WallMs - tick >= WindowMs
            && simulator.Excuses.Use(Excuse.TickBeyondWindow, advance));

    private List<(long Ms, HandlerCall Call)> Ticks()
    {
        _ticks.AddRange(
            from call in transcript.Calls.Skip(_read)
            where call.Effect?.StartsWith(Prefix, StringComparison.Ordinal) == true
            select (DateTimeOffset.Parse(call.Effect![Prefix.Length..], CultureInfo.InvariantCulture).ToUnixTimeMilliseconds(), call));
        _read = transcript.Calls.Count;
        return _ticks;
    }
}
