using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>No more attempts run under a key or in a workflow, and no more start under a rate, than the limit says.</summary>
internal sealed class LimitsHoldChecker(Workload work) : TaskChecker(work), IObserver
{
    private readonly List<(Limit Rate, TimeSpan At)> _starts = [];
    private readonly Dictionary<(int Planner, AttemptId Attempt), TimeSpan> _firstClaims = [];
    private readonly Dictionary<AttemptId, TimeSpan> _assignedAt = [];

    /// <inheritdoc/>
    public override string Name => "LimitsHold";

    /// <summary>
    /// True if a rate counts an attempt from its assignment, as the manual says. Use it if dispatches are lost, late or handed back, which
    /// brings starts closer together.
    /// </summary>
    public bool CountsAssignments { get; init; }

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (!CountsAssignments || cell.Key.Kind != CellKind.Status || cell.Status is not { State: TaskState.Claimed } status) return;
        var attempt = ClaimedAttempt.Of(cell.Key.Workflow, (int)cell.Key.Subkey.A, status);
        _firstClaims.TryAdd((node, attempt with { Token = 0 }), Time);
        _assignedAt.TryAdd(attempt, _firstClaims[(node, attempt with { Token = 0 })]);
    }

    protected override void OnStarted(Started started)
    {
        if (started.Workflow.MaxConcurrency is > 0 and var max && Running.Count(one => one.Id.Workflow == started.Id.Workflow) > max)
            Break($"{started} exceeds the max_concurrency of {max}");
        foreach (var limit in started.Scheduling.Limits)
        {
            var count = limit.IsRate ? CountStart(limit, started.Id) : Running.Count(one => one.Scheduling.Limits.Contains(limit));
            if (count > limit.Max) Break($"{started} is number {count} under {limit.Describe()}");
        }
    }

    // Returns the most starts in any period that contains this one.
    private int CountStart(Limit rate, AttemptId attempt)
    {
        var at = _assignedAt.GetValueOrDefault(attempt, Time);
        _starts.Add((rate, at));
        var near = _starts.Where(start => start.Rate == rate && (start.At - at).Duration() < rate.Period).ToList();
        return near.Where(first => first.At <= at)
            .Max(first => near.Count(other => other.At >= first.At && other.At - first.At < rate.Period));
    }
}
