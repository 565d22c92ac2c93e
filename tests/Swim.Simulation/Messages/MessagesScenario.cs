using Swim.Core.State;
using Swim.Simulation.Entities;
using Swim.Simulation.Scenarios;

namespace Swim.Simulation.Messages;

/// <summary>Workflow methods signal, ask and start other workflows, with the faults and the storage of <c>entities</c>.</summary>
internal static class MessagesScenario
{
    private static readonly TimeSpan From = TimeSpan.FromSeconds(3);

    // These are the writes of a delivery and of a request's rollback, and those of the handover that races them.
    private static readonly CellKind[] Aims =
    [
        CellKind.Delivery, CellKind.Delivery, CellKind.Delivery, CellKind.Event, CellKind.Event, CellKind.JournalEntry, CellKind.CommitMarker,
        CellKind.Definition, CellKind.Successor, CellKind.RecentEventIds, CellKind.Effect, CellKind.SagaVerdict,
    ];

    public static Scenario Scenario { get; } = new(
        "messages", "workflow methods signal and ask entities and enqueue jobs, with the faults of methods",
        static (prng, nodes) => EntitiesScenario.Plan(prng, nodes, Aims, static (ledger, until) =>
            new MessageWorkload(ledger, From, until).Start()));
}
