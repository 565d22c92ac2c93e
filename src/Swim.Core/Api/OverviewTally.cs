using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using static Swim.Core.Contract.OverviewPart;

namespace Swim.Core.Api;

/// <summary>
/// Aggregates workflows into an <see cref="OverviewPart"/>, which is one owner's share of the dashboard's overview. It counts workflows by
/// activity and concern, groups failures and waiting tasks, and builds a time series. A slot here is one interval of that series, and the
/// last slot contains the current time.
/// </summary>
internal sealed class OverviewTally(long nowMs, LabelQuery? labels)
{
    // Error codes and tools come from users, so their number is limited. Further ones are included in the totals, but get no row.
    private const int DistinctMax = 10 * ListedMax;

    private static readonly int ConcernBits = Enum.GetValues<Concerns>().Length - 1;

    private readonly long _lastSlot = nowMs / SlotMs;

    // `_openDeltas` and `_scheduledDeltas` hold the change in each slot. `ToPart` adds them up to running totals.
    private readonly int[] _succeeded = new int[SlotCount], _failed = new int[SlotCount], _openDeltas = new int[SlotCount];
    private readonly int[] _scheduledDeltas = new int[SlotCount];
    private readonly int[] _countByActivity = new int[RunBrief.ActivityCount];
    private readonly int[] _countByConcern = new int[ConcernBits];
    private readonly Dictionary<(string Tool, string Code), (int Count, RunFailure Latest, long EndedMs)> _failures = [];
    private readonly Dictionary<string, (int Waiting, int Unserved)> _tools = [];
    private readonly HashSet<string> _namespaces = [];

    /// <summary>The counts by label, if those were requested instead of the overview.</summary>
    public LabelTally? Labels { get; } = labels is null ? null : new(nowMs, labels);

    /// <summary>Creates a tally for some of the workflows, which can be added to this one, and to those of later requests.</summary>
    public OverviewTally CreateEmpty() => new(nowMs, labels);

    /// <summary>Adds another tally of the same kind. It may have been created in an earlier slot.</summary>
    public void Add(OverviewTally other)
    {
        if (Labels is not null)
        {
            Labels.Add(other.Labels!);
            return;
        }

        for (var from = 0; from < SlotCount; from++)
        {
            // The changes before the first slot still affect its running totals.
            var to = (int)Math.Clamp(from + other._lastSlot - _lastSlot, -1, SlotCount - 1);
            _openDeltas[Math.Max(0, to)] += other._openDeltas[from];
            _scheduledDeltas[Math.Max(0, to)] += other._scheduledDeltas[from];
            if (to < 0) continue;
            _succeeded[to] += other._succeeded[from];
            _failed[to] += other._failed[from];
        }

        for (var at = 0; at < RunBrief.ActivityCount; at++) _countByActivity[at] += other._countByActivity[at];
        for (var bit = 0; bit < ConcernBits; bit++) _countByConcern[bit] += other._countByConcern[bit];
        foreach (var (count, latest, endedMs) in other._failures.Values) AddFailure(latest, endedMs, count);
        foreach (var (tool, (waiting, unserved)) in other._tools) AddWaiting(tool, waiting, unserved);
        foreach (var name in other._namespaces) AddNamespace(name);
    }

    public void Add(long createdMs, RunSummary run, RunFailure? failure, Concerns concerns, RunActivity activity = RunActivity.None)
    {
        if (activity != RunActivity.None) _countByActivity[(int)activity]++;
        AddScheduled(createdMs, run, activity);
        for (var bit = 0; bit < ConcernBits; bit++) _countByConcern[bit] += ((int)concerns >> bit) & 1;
        if (failure is not null) AddFailure(failure, run.FinishedMs);
        var (begin, end) = (Math.Max(0, SlotOf(createdMs)), SlotOf(Math.Max(createdMs, run.FinishedMs)));
        if (!run.Outcome.IsTerminal()) _openDeltas[begin]++;
        if (!run.Outcome.IsTerminal() || end < 0) return;
        _openDeltas[begin]++;
        _openDeltas[end]--;
        if (run.Outcome == WorkflowState.Succeeded) _succeeded[end]++;
        else if (run.Outcome != WorkflowState.Cancelled) _failed[end]++;
    }

    /// <summary>Returns true if a workflow that finished at this time falls within the time series.</summary>
    public bool IsRecent(long unixMs) => SlotOf(unixMs) >= 0;

    /// <summary>Returns true if a workflow with these times was open at the end of some slot.</summary>
    public bool WasOpen(long createdMs, long finishedMs) => SlotOf(finishedMs) > Math.Max(0, SlotOf(createdMs));

    public void AddWaiting(WaitingTasks tasks) => AddWaiting(tasks.Need.Tool, tasks.Count, tasks.IsServed ? 0 : tasks.Count);

    public void AddNamespace(string name)
    {
        if (_namespaces.Count < ListedMax) _namespaces.Add(name);
    }

    public OverviewPart ToPart(int firstBucket)
    {
        if (Labels is not null) return new OverviewPart(firstBucket, _lastSlot, [], [], [], [], []) { LabelCounts = Labels.ToCounts() };
        var (slots, open) = (new SlotTally[SlotCount], 0);
        var scheduled = 0;
        for (var at = 0; at < SlotCount; at++)
        {
            open += _openDeltas[at];
            scheduled += _scheduledDeltas[at];
            slots[at] = new SlotTally(_succeeded[at], _failed[at], open) { Scheduled = scheduled };
        }

        var failures = _failures.Values.Select(static entry => new FailureTally(entry.Count, entry.Latest, entry.EndedMs))
            .OrderByDescending(static entry => entry.Count).Take(ListedMax);
        var tools = _tools.Select(static entry => new ToolTally(entry.Key, entry.Value.Waiting, entry.Value.Unserved))
            .OrderByDescending(static entry => (entry.Unserved, entry.Waiting)).Take(ListedMax);
        return new OverviewPart(firstBucket, _lastSlot, slots, _countByConcern, [.. failures], [.. tools], [.. _namespaces])
        {
            Activities = _countByActivity,
        };
    }

    /// <summary>Returns true if a failure would become the example of its group, so that its message is shown.</summary>
    public bool WouldShow(RunFailure failure, long endedMs) =>
        _failures.TryGetValue((failure.Tool, failure.Code), out var group) ? endedMs > group.EndedMs : _failures.Count < DistinctMax;

    // Past activities aren't stored, so this is an approximation. A workflow that is scheduled now counts as scheduled since its
    // submission, and any other delayed job counts until its delay ended.
    private void AddScheduled(long createdMs, RunSummary run, RunActivity activity)
    {
        var begin = Math.Max(0, SlotOf(createdMs));
        if (activity == RunActivity.Scheduled)
        {
            _scheduledDeltas[begin]++;
        }
        else if (WasOpen(createdMs, run.DelayEndMs))
        {
            _scheduledDeltas[begin]++;
            _scheduledDeltas[SlotOf(run.DelayEndMs)]--;
        }
    }

    private void AddWaiting(string tool, int waiting, int unserved)
    {
        if (!_tools.TryGetValue(tool, out var known) && _tools.Count >= DistinctMax) return;
        _tools[tool] = (known.Waiting + waiting, known.Unserved + unserved);
    }

    private void AddFailure(RunFailure failure, long endedMs, int count = 1)
    {
        var key = (failure.Tool, failure.Code);
        if (!_failures.TryGetValue(key, out var group) && _failures.Count >= DistinctMax) return;
        count += group.Count;
        _failures[key] = WouldShow(failure, endedMs) ? (count, failure, endedMs) : group with { Count = count };
    }

    // Returns -1 for a time before the first slot. A future time, which another node's clock can produce, maps to the last slot.
    private int SlotOf(long unixMs) => (int)Math.Clamp((unixMs / SlotMs) - _lastSlot + SlotCount - 1, -1, SlotCount - 1);
}
