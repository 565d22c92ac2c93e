using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Kernel;

/// <summary>Connects the planner to the components that serve calls with a job key, which are created after it.</summary>
internal sealed class KeyCallRules(ReplicaComponents components) : IKeyCallRules
{
    public bool TryResolveHeldCall(WorkflowCells job) => components.Commands.HeldCalls.TryResolve(job);

    public bool TrySettleUnconfirmedCall(WorkflowCells job, Action onLoaded) =>
        components.Commands.UnconfirmedCalls.TrySettle(job, onLoaded);

    public bool TrySettleHeldSkip(WorkflowCells job, Action onLoaded) => components.Commands.HeldSkips.TrySettle(job, onLoaded);

    public bool TryRetainRenewedKey(WorkflowCells job, Action onLoaded) => components.Commands.KeyRenewer.TryRetain(job, onLoaded);
}
