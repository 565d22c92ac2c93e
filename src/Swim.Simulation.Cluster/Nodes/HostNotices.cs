using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Reports that one call of the kernel handled several timers. The notices in this file come from the simulated host instead of the core,
/// so that scenarios can count these events.
/// </summary>
internal sealed record TimersMerged(int SavedCalls) : Notice;

/// <summary>Reports that a submission was rejected under load, before it reached the kernel.</summary>
internal sealed record AdmissionRejected(WorkflowId Id) : Notice;

/// <summary>
/// Reports that a job was stored, but the client got an error because the node couldn't flag its discovery registration in time.
/// </summary>
internal sealed record AcknowledgmentVetoed(WorkflowId Id) : Notice;

/// <summary>Reports that a node with database discovery acknowledged a job with fewer copies than the client requested.</summary>
internal sealed record AcknowledgedWithoutCopies(WorkflowId Id) : Notice;
