using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Workers;

/// <summary>The handlers that a simulated worker runs instead of those of <see cref="SimPool"/>.</summary>
internal interface IWorkerHandlers
{
    WorkerHello Hello(string id, IEnumerable<string> tokens);

    /// <summary>Runs an attempt. The outcome is null if it is to be reported as stopped.</summary>
    void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end);

    /// <summary>Discards what the handlers keep in memory.</summary>
    void ClearCache()
    {
    }
}
