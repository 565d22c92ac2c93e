using Google.Protobuf.Collections;

namespace Swim.Client;

/// <summary>Reassembles a workflow's list of tasks, which a node splits across several pages or stream messages if it is large.</summary>
internal static class TaskParts
{
    /// <summary>
    /// Appends the next part. A task that was split between two parts appears in both, and the second has the rest of its dependencies.
    /// </summary>
    public static void Add(RepeatedField<V1.Task> known, RepeatedField<V1.Task> more)
    {
        var isCut = known.Count > 0 && more.Count > 0 && known[^1].Id == more[0].Id;
        if (isCut) known[^1].DependsOn.Add(more[0].DependsOn);
        known.Add(isCut ? more.Skip(1) : more);
    }
}
