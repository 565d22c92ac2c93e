using Swim.Core.Contract;
using Swim.Simulation.Checkers;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Everything;

/// <summary>Pauses pools and handlers, resumes them under a rate limit, and removes all of that once the faults are over.</summary>
internal sealed class PoolPauseClient(Simulator cluster)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly string[] Names = ["sim", "sim:delay", "steps", MethodDocuments.Refund, MethodDocuments.Method];

    private readonly Caller _caller = new(cluster, "pool pauses");
    private readonly PoolPausesHoldChecker _checker = new(cluster);

    public PoolPausesHoldChecker Start(TimeSpan from, TimeSpan until)
    {
        foreach (var name in Names.Where(_ => _caller.Prng.Chance(500)))
        {
            var pause = new PoolPause(Caller.Namespace, name, IsPaused: true);
            var at = _caller.Prng.Between(from, until - Second);
            _caller.After(at, () => Set(pause, reply => _checker.OnPauseAnswered(name, reply)));
            _caller.After(_caller.Prng.Between(at, until), () => Set(pause with { IsPaused = false, Rate = "3/1s" }));
        }

        _caller.After(until, () => _caller.Repeat(Second, ResumeAll));
        return _checker;
    }

    // A request may have been lost, or a delayed one may have arrived late.
    private bool ResumeAll()
    {
        var active = cluster.Service.Where(static node => node.Serves).SelectMany(static node => node.Replica!.PoolPauses);
        foreach (var pause in active.Distinct().ToList()) Set(pause with { IsPaused = false, Rate = "" });
        return true;
    }

    private void Set(PoolPause change, Action<Reply>? onReply = null)
    {
        if (!change.IsPaused) _checker.OnResuming(change.Name);
        _caller.Ask(new PoolPausesCommand(change.Namespace, change), onReply);
    }
}
