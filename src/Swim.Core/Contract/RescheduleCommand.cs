using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Moves the delays and retries that a workflow waits for to <paramref name="AtUnixMs"/>. A time in the past means now.</summary>
internal sealed record RescheduleCommand(string Namespace, WorkflowId Id, long AtUnixMs) : OperateCommand(Namespace, Id)
{
    // The language level (feature version) that the serving owner must support, and that the cluster must be raised to first.
    internal override int OwnerLevel => SubmissionOptions.Level;

    internal override int ClusterLevel => SubmissionOptions.Level;
}
