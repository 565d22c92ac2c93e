using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// While nodes only join, leave and restart gracefully, a limit that has capacity lets one of its waiting tasks start within two seconds.
/// Each task must have only one limit and be submitted before <paramref name="from"/>, and there must be slots to spare.
/// </summary>
internal sealed class LimitsResumeChecker(Workload work, IReadOnlyList<Limit> limits, TimeSpan from) : TaskChecker(work), IWatcher
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    private readonly List<(Limit Rate, TimeSpan At)> _rateStarts = [];
    private readonly Dictionary<Limit, TimeSpan> _pausedSince = [];

    /// <inheritdoc/>
    public override string Name => "LimitsResume";

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        if (Time < from) return;
        _rateStarts.RemoveAll(start => Time - start.At >= start.Rate.Period);
        foreach (var limit in limits)
        {
            if (!HasCapacity(limit)) _pausedSince.Remove(limit);
            else if (_pausedSince.TryAdd(limit, Time) || Time - _pausedSince[limit] <= PauseMax) continue;
            else if (!Waiting.Any(waiting => waiting.Task.Scheduling.Limits.Contains(limit))) _pausedSince.Remove(limit);
            else Break($"nothing has started under {limit.Describe()} since {_pausedSince[limit]}, although it has capacity");
        }
    }

    protected override void OnStarted(Started started)
    {
        foreach (var limit in started.Scheduling.Limits)
        {
            _pausedSince.Remove(limit);
            if (limit.IsRate) _rateStarts.Add((limit, Time));
        }
    }

    private bool HasCapacity(Limit limit) => limit.Max
        > (limit.IsRate ? _rateStarts.Count(start => start.Rate == limit) : Running.Count(one => one.Scheduling.Limits.Contains(limit)));
}
