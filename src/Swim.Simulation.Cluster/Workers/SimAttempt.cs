using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;

namespace Swim.Simulation.Workers;

/// <summary>The state that a simulated worker keeps for an attempt that was assigned to it.</summary>
internal sealed class SimAttempt(AssignToWorker assignment)
{
    public AssignToWorker Assignment => assignment;

    public AttemptId Id => assignment.Dispatch.Attempt;

    /// <summary>The index of the node in whose process the attempt runs, or null if its worker is external.</summary>
    public int? Host { get; init; }

    /// <summary>The number of times that the attempt has logged and saved a checkpoint, which it does once a second.</summary>
    public int Steps { get; set; }

    public long LeaseUntilUnixMs { get; set; } = assignment.Dispatch.LeaseUntilUnixMs;

    /// <summary>
    /// The first time at which the worker had received nothing from any node for a whole lease, or null if that never happened.
    /// </summary>
    public TimeSpan? LeaseExpiredAt { get; set; }

    /// <summary>The attempt's result, or null while it is running.</summary>
    public ResultInput? Result { get; set; }

    /// <summary>The nodes to which the result was sent.</summary>
    public List<NodeId> ReportedTo { get; } = [];
}
