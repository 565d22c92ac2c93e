using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>Reports that a workflow method has finished without receiving all of its signals.</summary>
internal sealed record SignalsLeftOver(WorkflowId Workflow, int Count, string FirstName) : Notice;

/// <summary>
/// Reports that a run, when it continued as a new run, passed on signals that it had itself inherited and whose names it never waited for.
/// </summary>
internal sealed record SignalsPassedOver(WorkflowId Successor, int Count, string FirstName) : Notice;
