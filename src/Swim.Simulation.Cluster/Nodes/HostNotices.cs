using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Simulation.Nodes;

/// <summary>One call of the kernel served several timers.</summary>
internal sealed record TimersMerged(int SavedCalls) : Notice;

/// <summary>A submission was rejected before it reached the kernel.</summary>
internal sealed record AdmissionRejected(WorkflowId Id) : Notice;

/// <summary>A job was stored, but the client got an error because the node couldn't flag its registration in time.</summary>
internal sealed record AcknowledgmentVetoed(WorkflowId Id) : Notice;

/// <summary>A node with database discovery acknowledged a job with fewer copies than the client requested.</summary>
internal sealed record AcknowledgedWithoutCopies(WorkflowId Id) : Notice;
