using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Reports that a workflow method's message was rejected after the method had stopped waiting for that step.</summary>
internal sealed record MessageRejected(WorkflowId Workflow, string Name, string Code, string Reason) : Notice;

/// <summary>Reports that a workflow method's message couldn't be delivered for a minute, and is still being retried.</summary>
internal sealed record MessageDelayed(WorkflowId Workflow, string Name, string Code, string Reason) : Notice;
