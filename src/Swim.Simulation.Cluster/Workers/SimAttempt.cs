using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;

namespace Swim.Simulation.Workers;

/// <summary>An attempt as a simulated worker holds it.</summary>
internal sealed class SimAttempt(AssignToWorker assignment)
{
    public AssignToWorker Assignment => assignment;

    public AttemptId Id => assignment.Dispatch.Attempt;

    /// <summary>How often it has logged and saved a checkpoint: once a second.</summary>
    public int Steps { get; set; }

    public long LeaseUntilUnixMs { get; set; } = assignment.Dispatch.LeaseUntilUnixMs;

    /// <summary>When its worker had first heard nothing from a node for a whole lease, or null if that never happened.</summary>
    public TimeSpan? LeaseExpiredAt { get; set; }

    /// <summary>Null while it runs.</summary>
    public ResultInput? End { get; set; }

    /// <summary>The nodes to which its end was sent.</summary>
    public List<NodeId> ReportedTo { get; } = [];
}
