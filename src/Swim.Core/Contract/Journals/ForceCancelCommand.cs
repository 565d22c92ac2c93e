using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Cancels the run of a workflow method and its children without running their code, so that even a blocked run can be stopped. If
/// <c>KeepsEffects</c> is true, the run isn't rolled back.
/// </summary>
internal sealed record ForceCancelCommand(string Namespace, WorkflowId Id, bool KeepsEffects = false) : OperateCommand(Namespace, Id);
