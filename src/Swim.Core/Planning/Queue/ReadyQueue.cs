using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// The ready tasks of a planner that have no slot yet, in the order of <see cref="QueueOrder"/>; in memory only. Each waits for any node
/// that can run it. Those with one need stand in one line, so that a task that nobody can run holds up only its like.
/// </summary>
internal sealed class ReadyQueue
{
    private static readonly QueueOrder Order = new();
    private readonly SortedDictionary<TaskNeed, SortedSet<ReadyTask>> _lines = new(TaskNeed.Order);
    private readonly Dictionary<(WorkflowId Workflow, int Task), (TaskNeed Need, long Number)> _places = [];
    private long _lastNumber;

    /// <summary>How many tasks wait.</summary>
    public int Count => _places.Count;

    /// <summary>The needs of the tasks that wait, each with their number.</summary>
    public IEnumerable<(TaskNeed Need, int Count)> Lines => _lines.Select(static line => (line.Key, line.Value.Count));

    /// <summary>Takes in a task of that need; one that waits already keeps its place.</summary>
    public void Enter(WorkflowId workflow, int task, TaskNeed need)
    {
        if (!_places.TryAdd((workflow, task), (need, _lastNumber + 1))) return;
        if (!_lines.TryGetValue(need, out var line)) _lines[need] = line = new SortedSet<ReadyTask>(Order);
        line.Add(new ReadyTask(workflow, task, ++_lastNumber));
    }

    /// <summary>The task need not run any more; nothing where it does not wait.</summary>
    public void Leave(WorkflowId workflow, int task)
    {
        if (!_places.Remove((workflow, task), out var place)) return;
        var line = _lines[place.Need];
        line.Remove(new ReadyTask(workflow, task, place.Number));
        if (line.Count == 0) _lines.Remove(place.Need);
    }

    /// <summary>Takes out the first task for whose need there is a slot; null when there is none.</summary>
    public ReadyTask? TakeNext(Func<TaskNeed, bool> hasSlot)
    {
        ReadyTask? next = null;
        foreach (var (need, line) in _lines)
        {
            if ((next is null || Order.Compare(line.Min, next.Value) < 0) && hasSlot(need)) next = line.Min;
        }

        if (next is { } taken) Leave(taken.Workflow, taken.Task);
        return next;
    }

    /// <summary>How many wait whose need passes.</summary>
    public int CountOf(Func<TaskNeed, bool> needs)
    {
        var count = 0;
        foreach (var (need, line) in _lines)
        {
            if (needs(need)) count += line.Count;
        }

        return count;
    }

    /// <summary>How many tasks come before this one; null when it does not wait.</summary>
    public int? BeforeOf(WorkflowId workflow, int task)
    {
        if (!_places.TryGetValue((workflow, task), out var place)) return null;
        var self = new ReadyTask(workflow, task, place.Number);
        return _lines.Where(line => place.Need.IsForWorker ? line.Key.Pool == place.Need.Pool : !line.Key.IsForWorker)
            .Sum(line => line.Value.TakeWhile(other => Order.Compare(other, self) < 0).Count());
    }

    /// <summary>Forgets the tasks of workflows that do not pass.</summary>
    public void Keep(Func<WorkflowId, bool> workflows)
    {
        foreach (var (workflow, task) in _places.Keys.Where(place => !workflows(place.Workflow)).ToList()) Leave(workflow, task);
    }
}
