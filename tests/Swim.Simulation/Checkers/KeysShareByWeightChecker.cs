using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>While tasks of two fairness keys wait with the priority high, the keys get slots in proportion to their weights.</summary>
internal sealed class KeysShareByWeightChecker(Workload work) : TaskChecker(work)
{
    private const int JudgedFrom = 200;
    private const double Tolerance = 0.1;
    private static readonly TimeSpan Settled = TimeSpan.FromMilliseconds(200);
    private int _starts;
    private int _ofFirst;

    /// <inheritdoc/>
    public override string Name => "KeysShareByWeight";

    protected override void OnStarted(Started started)
    {
        var keys = ScheduledRuns.Tenants;
        var high = Waiting.Where(one => one.Task.Scheduling.Priority == Priority.High && Time - one.Since > Settled);
        if (started.Scheduling.Priority == Priority.Critical || !keys.All(key => high.Any(one => one.Task.Scheduling.Fairness == key)))
            return;
        _ofFirst += started.Scheduling.Fairness == keys[0] ? 1 : 0;
        var due = (double)keys[0].Weight / keys.Sum(static key => key.Weight);
        if (++_starts >= JudgedFrom && Math.Abs(((double)_ofFirst / _starts) - due) > Tolerance)
            Break($"the key '{keys[0].Key}' has had {_ofFirst} of {_starts} starts, and its share is {due}");
    }
}
