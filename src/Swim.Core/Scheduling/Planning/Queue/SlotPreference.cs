global using SlotQueue = Swim.Core.Scheduling.FairQueue<Swim.Core.Scheduling.TaskRef, Swim.Core.Scheduling.SlotPreference>;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Describes which slots a task may use, and which of them it prefers. Tasks with equal preferences form one line in the ready queue, and
/// share one search for slots.
/// </summary>
/// <param name="Need">The tool and capabilities that a slot must offer.</param>
/// <param name="Prefer">The preferred capabilities, as in <see cref="PlacementRule.Prefer"/>.</param>
/// <param name="Home">
/// The node that the task prefers because of its affinity. It is null if the task has no affinity, and <c>NodeId.None</c> while no node can
/// run it.
/// </param>
/// <param name="Locality">How far from its home node the task may run.</param>
/// <param name="Strategy">How to choose among equally good slots.</param>
internal sealed record SlotPreference(
    TaskNeed Need, string Prefer = "", NodeId? Home = null, Locality Locality = Locality.Any, Strategy Strategy = Strategy.Ring)
{
    /// <summary>The worker pool whose slots the task competes for, or an empty string for the nodes' own slots.</summary>
    public string Pool => Need.IsForWorker ? Need.Pool : "";

    /// <summary>The lowest version of a workflow method that can continue the task's run, or 0 for any.</summary>
    public int Version { get; init; }
}
