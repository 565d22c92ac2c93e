using Google.Protobuf.Collections;

namespace Swim.Client;

/// <summary>Puts together the tasks of a workflow that came in several messages.</summary>
internal static class TaskParts
{
    /// <summary>Adds the tasks that follow. One that was cut comes again, with the rest of its dependencies.</summary>
    public static void Add(RepeatedField<V1.Task> known, RepeatedField<V1.Task> more)
    {
        var isCut = known.Count > 0 && more.Count > 0 && known[^1].Id == more[0].Id;
        if (isCut) known[^1].DependsOn.Add(more[0].DependsOn);
        known.Add(isCut ? more.Skip(1) : more);
    }
}
