using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// An attempt is stopped only if it allows that, at most three times a task, and for a task that was given a higher priority. A critical
/// task does not wait while such an attempt runs.
/// </summary>
internal sealed class PreemptionIsJustChecker(Workload work) : TaskChecker(work), IWatcher
{
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(1);
    private readonly Workload _work = work;
    private readonly Dictionary<Priority, TimeSpan> _lastStart = [];

    /// <inheritdoc/>
    public override string Name => "PreemptionIsJust";

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        var spared = Running.FirstOrDefault(one => Yields(one) && Time - one.At > Slack);
        if (spared is not null && Waiting.Any(one => one.Task.Scheduling.Priority == Priority.Critical && Time - one.Since > Slack))
            Break($"a critical task waits, and {spared} runs on");
    }

    protected override void OnStarted(Started started) => _lastStart[started.Scheduling.Priority] = Time;

    protected override void OnStopped(Started started)
    {
        // One may have found another slot meanwhile, may not be acknowledged yet, or may be cancelled.
        var unsure = _work.Submissions.Where(static one => one.Acked is null || one.CancelAsked)
            .Where(one => one.At < Time && Time - one.At < 3 * Slack);
        var priorities = Waiting.Select(static one => one.Task).Concat(unsure.SelectMany(static one => one.Expected.Read.Tasks))
            .Select(static task => task.Scheduling.Priority)
            .Concat(_lastStart.Keys.Where(priority => Time - _lastStart[priority] < Slack));
        if (!Yields(started)) Break($"{started} is preempted, which it does not allow");
        else if (!priorities.Any(priority => priority < started.Scheduling.Priority))
            Break($"{started} is preempted for no higher priority");
    }

    private static bool Yields(Started one) =>
        one is { Scheduling: { IsPreemptible: true, Priority: > Priority.Critical }, Id.Attempt: <= 3 };
}
