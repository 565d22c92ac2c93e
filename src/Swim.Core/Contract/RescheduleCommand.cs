using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Moves the delays and retries that a workflow waits for to <paramref name="AtUnixMs"/>. A time in the past means now.</summary>
internal sealed record RescheduleCommand(string Namespace, WorkflowId Id, long AtUnixMs) : OperateCommand(Namespace, Id);
