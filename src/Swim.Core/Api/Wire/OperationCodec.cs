using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Encodes the manual operations on a workflow, such as retry, pause and rollback, for messages between nodes. All operations share one
/// layout of seven required fields, with a tag followed by the fields of a retry. Other operations leave the unused fields empty.
/// </summary>
internal static class OperationCodec
{
    private enum Operation : byte
    {
        Retry = 1,
        Pause = 2,
        Resume = 3,
        Delete = 4,
        Rollback = 5,
        Waive = 6,
        KeepEffects = 7,
        Reschedule = 8,
        Force = 9,
        ForceKeepingEffects = 10,
    }

    public static WireForm<OperateCommand> Form => CommandForm.Of<OperateCommand>(7, Write, Read)
        .Then(
            static command => command is RescheduleCommand,
            static (ref to, command) => to.Write((command as RescheduleCommand)?.AtUnixMs ?? 0),
            ReadTime)
        .Then(
            static command => command is RetryCommand { IsBulk: true },
            static (ref to, command) => to.Write(command is RetryCommand { IsBulk: true }),
            static (ref from, command) => from.ReadBoolean() && command is RetryCommand retry ? retry with { IsBulk = true } : command);

    private static OperateCommand ReadTime(ref MessagePackReader reader, OperateCommand command)
    {
        if (command is RescheduleCommand reschedule) return reschedule with { AtUnixMs = reader.ReadCount() };
        Malformed.Skip(ref reader);
        return command;
    }

    private static void Write(ref MessagePackWriter writer, OperateCommand command)
    {
        var task = (command as RollbackCommand)?.Task ?? (command as WaiveCommand)?.Task ?? "";
        var retry = command as RetryCommand ?? new RetryCommand("", default, task);
        writer.Write((byte)(command switch
        {
            RetryCommand => Operation.Retry,
            PauseCommand pause => pause.IsPaused ? Operation.Pause : Operation.Resume,
            RollbackCommand => Operation.Rollback,
            WaiveCommand => Operation.Waive,
            KeepEffectsCommand => Operation.KeepEffects,
            RescheduleCommand => Operation.Reschedule,
            ForceCancelCommand force => force.KeepsEffects ? Operation.ForceKeepingEffects : Operation.Force,
            _ => Operation.Delete,
        }));
        writer.Write(retry.Task);
        writer.Write(retry.WithDependents);
        writer.Write(retry.NewKey);
        writer.Write(retry.IsDryRun);
        writer.Write(command.RequestId);
        writer.Write(command.Reason);
    }

    private static OperateCommand Read(ref MessagePackReader reader, string @namespace, WorkflowId id)
    {
        var operation = reader.ReadOneOf(Operation.Retry, Operation.ForceKeepingEffects);
        var retry = new RetryCommand(@namespace, id, reader.ReadText())
        {
            WithDependents = reader.ReadBoolean(),
            NewKey = reader.ReadBoolean(),
            IsDryRun = reader.ReadBoolean(),
        };
        OperateCommand command = operation switch
        {
            Operation.Retry => retry,
            Operation.Delete => new DeleteCommand(@namespace, id),
            Operation.Rollback => new RollbackCommand(@namespace, id, retry.Task),
            Operation.Waive => new WaiveCommand(@namespace, id, retry.Task),
            Operation.KeepEffects => new KeepEffectsCommand(@namespace, id),
            Operation.Reschedule => new RescheduleCommand(@namespace, id, 0),
            Operation.Force or Operation.ForceKeepingEffects => new ForceCancelCommand(@namespace, id, operation != Operation.Force),
            _ => new PauseCommand(@namespace, id, operation == Operation.Pause),
        };
        return command with { RequestId = reader.ReadText(), Reason = reader.ReadText(OperateCommand.ReasonBytesMax) };
    }
}
