using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>A workflow method has finished without receiving all of its signals.</summary>
internal sealed record SignalsLeftOver(WorkflowId Workflow, int Count, string FirstName) : Notice;

/// <summary>A run has passed signals on to its successor, although it inherited them and never waited for their names.</summary>
internal sealed record SignalsPassedOver(WorkflowId Successor, int Count, string FirstName) : Notice;
