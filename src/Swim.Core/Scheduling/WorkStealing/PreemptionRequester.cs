using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The last resort of work stealing: for each task that finds no free slot anywhere, it asks one executor to stop a preemptible attempt
/// with a lower priority. Only one is asked, because every executor that knows of the backlog would otherwise stop an attempt. The task
/// then waits with critical priority, so that it gets the freed slot.
/// </summary>
internal sealed class PreemptionRequester(TurnContext turn, SlotQueue queue, BacklogAdvertiser advertiser)
{
    private static readonly TimeSpan Timeout = WorkerTiming.StopGrace + TimeSpan.FromSeconds(1);

    // The tasks for which a preemption is in progress, each with the executor's account and the task's original precedence.
    private readonly Dictionary<TaskRef, (CreditAccount Account, long UntilTicks, Precedence Original)> _pending = [];
    private readonly List<(NodeId Executor, Preempt Message)> _unsent = [];

    /// <summary>Restores the priority of tasks whose preemption is over, and requests new preemptions.</summary>
    public void OnTick()
    {
        foreach (var (task, (account, untilTicks, original)) in _pending)
        {
            var entry = queue.Find(task);
            // If the executor is no longer stopping anything, the attempt or its slot has gone to another task.
            if (entry is not null && account.Load.IsPreempting && turn.Now.Ticks < untilTicks) continue;
            _pending.Remove(task);
            if (entry is not null) queue.Enter(task, entry.Line.Key, original);
        }

        var lanes = queue.Lines.SelectMany(LanesThatMayPreempt);
        foreach (var entry in lanes.OrderBy(static lane => lane.Precedence.Priority).SelectMany(RequestFor).ToList())
            queue.Enter(entry.Item, entry.Line.Key, entry.Precedence with { Priority = Priority.Critical });
    }

    /// <summary>Sends the requests. Call it after the demands were sent, so that the executor knows which task the slot is for.</summary>
    public void Flush()
    {
        foreach (var (executor, message) in _unsent) turn.Send(executor, message);
        _unsent.Clear();
    }

    // A line has the tasks that can use the same slots, and a lane those with the same priority and fairness key. A higher `Priority` value
    // is less urgent, so `lowest` is the maximum.
    private IEnumerable<SlotQueue.Lane> LanesThatMayPreempt(SlotQueue.Line line)
    {
        if (advertiser.SearchOf(line) is not { IncludesAll: true } search) return [];
        var lowest = search.Asked.Select(static offer => offer.Account.Load.Lowest).DefaultIfEmpty().Max();
        return lowest > Priority.Critical && search.ExpectsNoCredits(turn.Now)
            ? line.Lanes.Where(lane => lane.Precedence.Priority < lowest)
            : [];
    }

    private IEnumerable<SlotQueue.Entry> RequestFor(SlotQueue.Lane lane) =>
        lane.Entries.Where(entry => !_pending.ContainsKey(entry.Item)).TakeWhile(TryRequest);

    private bool TryRequest(SlotQueue.Entry entry)
    {
        var priority = entry.Lane.Precedence.Priority;
        var candidates = advertiser.SearchOf(entry.Line).Asked.Where(offer => offer.Account.Load.YieldsTo(priority));
        if (candidates.MaxBy(static offer => offer.Account.Load.Lowest) is not { Account: var account, Source: var source }) return false;
        account.Load = account.Load with { Preemptible = account.Load.Preemptible - 1, IsPreempting = true };
        _pending[entry.Item] = (account, turn.Now.After(Timeout), entry.Precedence);
        _unsent.Add((source.Executor, new Preempt(source.Epoch, source.Group, priority)));
        advertiser.Expedite();
        return true;
    }
}
