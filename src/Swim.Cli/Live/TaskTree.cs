using Task = Swim.V1.Task;

namespace Swim.Cli.Live;

/// <summary>One row of a <c>TaskTree</c>.</summary>
/// <param name="Task">The task.</param>
/// <param name="Branches">
/// For each level from the outermost to the task's own, true if the row's ancestor (or the task itself) is the last of its siblings. Only
/// the innermost 64 levels are kept.
/// </param>
/// <param name="OtherDependencies">The task's dependencies other than its parent in the tree.</param>
public sealed record TaskRow(Task Task, IReadOnlyList<bool> Branches, IReadOnlyList<string> OtherDependencies);

/// <summary>
/// Arranges a workflow's dependency graph as a tree for display. A task's parent is its deepest dependency, or the first of those in a tie,
/// so a task always appears below the dependencies on its own branch. The graph comes from a node and isn't trusted to be acyclic: tasks in
/// a cycle, and their dependents, are placed at the root.
/// </summary>
public static class TaskTree
{
    // Without a limit, a chain of thousands of tasks would need quadratic memory for levels that don't fit on the screen anyway.
    private const int BranchesMax = 64;

    /// <summary>Returns one row for each task, in depth-first order, with siblings in their original order.</summary>
    public static IReadOnlyList<TaskRow> Build(IReadOnlyList<Task> tasks)
    {
        var parents = FindParents(tasks);
        var children = Enumerable.Range(0, tasks.Count).ToLookup(i => parents[i]);
        var rows = new List<TaskRow>(tasks.Count);
        var stack = new Stack<(int Task, bool[] Branches)>();
        PushChildren(-1, []);
        while (stack.TryPop(out var next))
        {
            var task = tasks[next.Task];
            var parent = parents[next.Task] < 0 ? null : tasks[parents[next.Task]].Id;
            rows.Add(new TaskRow(task, next.Branches, [.. task.DependsOn.Where(id => id != parent).Distinct()]));
            PushChildren(next.Task, next.Branches);
        }

        return rows;

        void PushChildren(int parent, bool[] branches)
        {
            // The children are pushed in reverse, so that the first child is popped first.
            var isLast = true;
            foreach (var child in children[parent].Reverse())
            {
                stack.Push((child, [.. branches.TakeLast(BranchesMax - 1), isLast]));
                isLast = false;
            }
        }
    }

    // Returns the index of each task's parent, or -1 for the root. Visiting tasks in topological order (Kahn's algorithm) ensures that the
    // depths of all dependencies are known.
    private static int[] FindParents(IReadOnlyList<Task> tasks)
    {
        var index = new Dictionary<string, int>();
        for (var i = 0; i < tasks.Count; i++) index.TryAdd(tasks[i].Id, i);
        var dependencies = tasks.Select(task => task.DependsOn.Where(index.ContainsKey).Select(id => index[id]).Distinct().ToArray())
            .ToArray();
        var dependents = Enumerable.Range(0, tasks.Count).SelectMany(i => dependencies[i].Select(need => (need, i))).ToLookup(
            static edge => edge.need, static edge => edge.i);
        var unvisitedCount = dependencies.Select(static need => need.Length).ToArray();
        var depth = new int[tasks.Count];
        var parents = Enumerable.Repeat(-1, tasks.Count).ToArray();
        var ready = new Queue<int>(Enumerable.Range(0, tasks.Count).Where(i => unvisitedCount[i] == 0));
        while (ready.TryDequeue(out var current))
        {
            foreach (var dependent in dependents[current])
            {
                if (--unvisitedCount[dependent] > 0) continue;
                parents[dependent] = dependencies[dependent].MaxBy(need => depth[need]);
                depth[dependent] = depth[parents[dependent]] + 1;
                ready.Enqueue(dependent);
            }
        }

        return parents;
    }
}
