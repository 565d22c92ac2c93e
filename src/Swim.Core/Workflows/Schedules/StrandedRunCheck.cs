using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines whether a schedule's run is stranded: nothing is running in it or its children, and its remaining tasks wait, directly or
/// through their dependencies, for handlers that no worker has. A stranded run doesn't block later occurrences. The check sends commands
/// like a client, because the run may be stored on other nodes. If the check is inconclusive, <paramref name="onResult"/> receives false.
/// </summary>
internal sealed class StrandedRunCheck(CommandSender send, string @namespace, Predicate<string> isServed, Action<bool> onResult)
{
    private const int WorkflowsMax = 1_000;

    private readonly Queue<WorkflowId> _children = [];
    private int _workflowCount;
    private bool _isHandlerMissing;

    public void Check(WorkflowId workflow) => send(new ExplainCommand(@namespace, workflow, ""), OnExplained);

    // `NoMember` means that no node can currently run the task's tool.
    private static bool IsBlocked(TaskExplanation task) =>
        task.Reason is WaitReason.NoMember or WaitReason.Dependencies or WaitReason.Child;

    private static bool IsActive(TaskView task) => task is { State: TaskState.Claimed or TaskState.Running, Child: null };

    // An explanation omits the running tasks, and names neither tools nor children. So the workflow's view is requested too.
    private void OnExplained(Reply reply)
    {
        if (reply is Explained { Tasks.Count: > 0 } explained && explained.Tasks.All(IsBlocked) && ++_workflowCount <= WorkflowsMax)
            send(new GetCommand(@namespace, explained.Id, TimeSpan.Zero), shown => OnShown(explained, shown));
        else onResult(false);
    }

    private void OnShown(Explained explained, Reply reply)
    {
        var unservedTasks = explained.Tasks.Where(static task => task.Reason == WaitReason.NoMember).Select(static task => task.Task)
            .ToHashSet();
        // The node that explained the run may not know yet about a worker that this node knows, so each unserved tool is checked here too.
        if (reply is not Shown { View.Tasks: var tasks }
            || tasks.Any(task => IsActive(task) || (unservedTasks.Contains(task.Id) && isServed(task.Tool))))
        {
            onResult(false);
            return;
        }

        _isHandlerMissing |= unservedTasks.Count > 0;
        foreach (var task in tasks.Where(static task => task.State == TaskState.Running)) _children.Enqueue(task.Child!.Value);
        if (_children.TryDequeue(out var child)) Check(child);
        else onResult(_isHandlerMissing);
    }
}
