using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>No more attempts run under a key or in a workflow, and no more start under a rate, than the limit says.</summary>
internal sealed class LimitsHoldChecker(Workload work) : TaskChecker(work)
{
    private readonly List<(Limit Rate, TimeSpan At)> _starts = [];

    /// <inheritdoc/>
    public override string Name => "LimitsHold";

    protected override void OnStarted(Started started)
    {
        if (started.Workflow.MaxConcurrency is > 0 and var max && Running.Count(one => one.Id.Workflow == started.Id.Workflow) > max)
            Break($"{started} exceeds the max_concurrency of {max}");
        foreach (var limit in started.Scheduling.Limits)
        {
            if (limit.IsRate) _starts.Add((limit, Time));
            var count = limit.IsRate
                ? _starts.Count(start => start.Rate == limit && Time - start.At < limit.Period)
                : Running.Count(one => one.Scheduling.Limits.Contains(limit));
            if (count > limit.Max) Break($"{started} is number {count} under {limit.Describe()}");
        }
    }
}
