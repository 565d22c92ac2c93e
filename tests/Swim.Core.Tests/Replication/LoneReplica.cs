using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Tests.Replication;

/// <summary>What one part of the state core needs to be tested without the others.</summary>
internal sealed class LoneReplica(ReplicaSettings settings, Prng prng)
{
    public TurnContext Call { get; } = new(settings, prng);

    public CellStore Store { get; } = new(new HybridLogicalClock());

    public RunWriter Writes => field ??= new RunWriter(Call, Store);

    public Now Now
    {
        get => Call.Now;
        set => Call.Begin(value, Outbox);
    }

    public Outbox Outbox
    {
        get => Call.Outbox;
        set => Call.Begin(Now, value);
    }

    public PlacementView Placement
    {
        get => Call.Placement;
        set => Call.SetPlacement(value);
    }
}
