using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>Ends the run of a workflow method and its children without their code.</summary>
internal sealed record ForceCancelCommand(string Namespace, WorkflowId Id, bool KeepsEffects = false) : OperateCommand(Namespace, Id)
{
    internal override int OwnerLevel => JournalLimits.Level;
}
