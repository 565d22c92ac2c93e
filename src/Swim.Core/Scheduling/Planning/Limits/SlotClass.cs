using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>Identifies the tasks that compete for the same slots with the same priority.</summary>
/// <param name="Need">The tool and capabilities that the tasks need.</param>
/// <param name="Priority">The tasks' priority, without aging.</param>
/// <param name="BoundTo">The affinity hash of tasks that must run near their home node, and otherwise null.</param>
internal readonly record struct SlotClass(TaskNeed Need, Priority Priority, ulong? BoundTo)
{
    public static SlotClass Of(ResolvedTaskOptions options) => new(
        options.Task.Need, options.Precedence.Priority,
        options.Task.Scheduling.Placement.Locality == Locality.Any ? null : options.Affinity);
}
