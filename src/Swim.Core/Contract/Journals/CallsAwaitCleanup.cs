using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Reports that calls of a workflow method have waited over a minute for the cleanup of a cancelled child workflow.</summary>
internal sealed record CallsAwaitCleanup(WorkflowId Workflow, int Count, string FirstName, WorkflowId Child) : Notice;
