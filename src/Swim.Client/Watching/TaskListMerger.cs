using Google.Protobuf.Collections;

namespace Swim.Client;

/// <summary>Reassembles a workflow's list of tasks, which a node splits across several pages or stream messages if it is large.</summary>
internal static class TaskListMerger
{
    /// <summary>
    /// Appends the next part. A task that was split between two parts appears in both, and the second has the rest of its dependencies.
    /// </summary>
    public static void Add(RepeatedField<V1.Task> tasks, RepeatedField<V1.Task> more)
    {
        var isSplit = tasks.Count > 0 && more.Count > 0 && tasks[^1].Id == more[0].Id;
        if (isSplit) tasks[^1].DependsOn.Add(more[0].DependsOn);
        tasks.Add(isSplit ? more.Skip(1) : more);
    }
}
