using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// Asks one executor to stop a preemptible attempt for each task that finds no free slot anywhere. That task then waits as a critical
/// one, so that the slot goes to it.
/// </summary>
internal sealed class Preemptions(ReplicaState state, SlotQueue queue, Demands demands)
{
    private const int LanesMax = 64;
    private static readonly TimeSpan Patience = WorkerTiming.StopGrace + TimeSpan.FromSeconds(1);

    private readonly Dictionary<TaskRef, (long UntilTicks, Precedence Given)> _asking = [];
    private readonly List<(NodeId Executor, Preempt Message)> _unsent = [];

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        foreach (var (task, (untilTicks, given)) in _asking)
        {
            var entry = queue.Find(task);
            if (entry is not null && state.Now.Ticks < untilTicks) continue;
            _asking.Remove(task);
            if (entry is not null) queue.Enter(task, entry.Line.Key, given);
        }

        var lanes = queue.Lines.Where(IsStuck).SelectMany(static line => line.Lanes.Take(LanesMax));
        foreach (var entry in lanes.OrderBy(static lane => lane.Precedence.Priority).SelectMany(Ask).ToList())
            queue.Enter(entry.Item, entry.Line.Key, entry.Precedence with { Priority = Priority.Critical });
    }

    /// <summary>Sends the requests; after the demands, so that the executor knows whom the slot is for.</summary>
    public void Tell()
    {
        foreach (var (executor, message) in _unsent) state.Send(executor, message);
        _unsent.Clear();
    }

    private bool IsStuck(SlotQueue.Line line) =>
        demands.SearchOf(line) is { IsWide: true } search && search.Asked.Any(static offer => offer.Account.Load.Preemptible > 0)
        && search.ExpectsNothing(state.Now);

    private IEnumerable<SlotQueue.Entry> Ask(SlotQueue.Lane lane) =>
        lane.Entries.Where(entry => !_asking.ContainsKey(entry.Item)).TakeWhile(TryAsk);

    private bool TryAsk(SlotQueue.Entry entry)
    {
        var priority = InjectedBugs.Is(Mutant.PreemptsByAge) ? queue.Aged(entry) : entry.Precedence.Priority;
        var able = demands.SearchOf(entry.Line).Asked.Where(offer => offer.Account.Load.YieldsTo(priority));
        if (able.MaxBy(static offer => offer.Account.Load.Lowest) is not { Account: var account, Source: var source }) return false;
        account.Load = account.Load with { Preemptible = account.Load.Preemptible - 1 };
        _asking[entry.Item] = (state.Now.After(Patience), entry.Precedence);
        _unsent.Add((source.Executor, new Preempt(source.Epoch, source.Group, priority)));
        demands.Hurry();
        return true;
    }
}
