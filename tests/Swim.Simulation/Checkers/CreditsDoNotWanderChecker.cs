using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>Credits are granted only around the start of tasks, and few for each.</summary>
internal sealed class CreditsDoNotWanderChecker(Workload work) : TaskChecker(work), IObserver
{
    private const int PerTaskMax = 6;
    private const int Anyhow = 300;

    // Longer than any task: the slot of one that ends goes into a reserve.
    private static readonly TimeSpan RestAfter = TimeSpan.FromSeconds(2);
    private readonly Dictionary<(int From, int To, long Group), long> _granted = [];
    private readonly TimeSpan _lastSubmission = work.Submissions.Select(static one => one.At).DefaultIfEmpty().Max();
    private TimeSpan _lastStart;
    private long _credits;
    private long _tasks;

    /// <inheritdoc/>
    public override string Name => "CreditsDoNotWander";

    /// <summary>How many went from node to node so far.</summary>
    public double PerTask => (double)_credits / _tasks;

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message)
    {
        if (message is not CreditGrant grant) return;
        var more = grant.Granted - _granted.GetValueOrDefault((from, to, grant.Group));
        _granted[(from, to, grant.Group)] = grant.Granted;
        if (_tasks == 0 || more <= 0) return;
        _credits += more;
        if (Time > _lastSubmission + RestAfter && Time > _lastStart + RestAfter)
            Break($"n{from} grants n{to} a credit, and no task is left");
        if (_credits > Math.Max(Anyhow, PerTaskMax * _tasks)) Break($"{_credits} credits were granted for {_tasks} tasks");
    }

    protected override void OnStarted(Started started) => (_tasks, _lastStart) = (_tasks + 1, Time);
}
