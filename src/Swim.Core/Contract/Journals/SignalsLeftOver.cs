using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Reports that a workflow method has finished without receiving all of its signals.</summary>
internal sealed record SignalsLeftOver(WorkflowId Workflow, int Count, string FirstName) : Notice;

/// <summary>
/// Reports that a run, when it continued as a new run, passed signals on to its successor although it had itself inherited them, and had
/// never waited for a signal of that name.
/// </summary>
internal sealed record SignalsPassedOver(WorkflowId Successor, int Count, string FirstName) : Notice;
