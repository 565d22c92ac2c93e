global using SlotQueue = Swim.Core.Planning.Queue.FairQueue<Swim.Core.Planning.Queue.TaskRef, Swim.Core.Planning.Queue.SlotWish>;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>Which slots a task may have, and which it likes best. Tasks with the same wish stand in one line.</summary>
/// <param name="Need">What a slot must offer.</param>
/// <param name="Prefer">As <see cref="PlacementRule.Prefer"/>.</param>
/// <param name="Home">Null for a task without one; none while no node can run it.</param>
/// <param name="Locality">How far from its home it may run.</param>
/// <param name="Strategy">Which of equally good slots it gets.</param>
internal sealed record SlotWish(
    TaskNeed Need, string Prefer = "", NodeId? Home = null, Locality Locality = Locality.Any, Strategy Strategy = Strategy.Ring)
{
    /// <summary>Whose slots it competes for: those of a pool, or of the nodes themselves.</summary>
    public string Pool => Need.IsForWorker ? Need.Pool : "";

    /// <summary>The lowest version of a workflow method that can continue the task's run, or 0 for any.</summary>
    public int Version { get; init; }
}
