using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>Warns that a tombstone has deleted an unfinished workflow, although it was written for another submission of that ID.</summary>
/// <param name="Workflow">The workflow's ID.</param>
/// <param name="From">The node that sent the tombstone.</param>
internal sealed record UnfinishedWorkflowDeleted(WorkflowId Workflow, NodeId From) : Notice;
