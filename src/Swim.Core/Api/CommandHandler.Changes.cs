using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.History;

namespace Swim.Core.Api;

/// <content>Commands that change a workflow which is there.</content>
internal sealed partial class CommandHandler
{
    private void Cancel(Origin origin, CancelCommand cancel)
    {
        if (Known(cancel.Namespace, cancel.Id) is not { } cells)
        {
            Reply(origin, Unknown(cancel.Namespace, cancel.Id));
            return;
        }

        var outcome = cells.Run!.Outcome;
        if (!outcome.IsTerminal() && cells.Phase < WorkflowPhase.Cancelling)
        {
            writes.WritePrincipal(cancel.Id, CellKind.Canceller, cancel.By);
            writes.WriteStop(cells, StopCause.Cancelled);
            Plan(cancel.Id);
            outcome = cells.Run!.Outcome;
        }

        Reply(origin, new CancelAccepted(outcome));
    }

    private void Signal(Origin origin, SignalCommand signal)
    {
        if (Changeable(origin, signal.Namespace, signal.Id) is not { Root: { } root }) return;
        var sent = new EventValue(signal.Name, signal.EventId, signal.Payload.ToArray(), signal.By?.Name ?? "");
        var isKnown = Signals.IsKnown(root, sent);
        if (!isKnown && Signals.TryStore(writes, root, sent) is { } refusal) Reply(origin, refusal);
        else _submits.Add(WaitFor(origin, root) with { Existing = isKnown });
    }

    private void Operate(Origin origin, OperateCommand command)
    {
        if (command is DeleteCommand && FindTombstone(command.Id) is { } tombstone) AwaitDeletion(origin, tombstone);
        else if (Changeable(origin, command.Namespace, command.Id) is { } cells) Operate(origin, command, cells);
    }

    private void Operate(Origin origin, OperateCommand command, WorkflowCells cells)
    {
        var reply = new Operations(call, writes, cells).Carry(command);
        if (reply is not Operated done || command is RetryCommand { IsDryRun: true }) Reply(origin, reply);
        else if (command is DeleteCommand) AwaitDeletion(origin, FindTombstone(cells.Id)!);
        else _submits.Add(WaitFor(origin, cells.Root!) with { Done = done });
    }

    private void AwaitDeletion(Origin origin, Cell tombstone)
    {
        var (id, deadline) = (tombstone.Key.Workflow, call.Now.After(call.Settings.AckTimeout));
        var write =
            new LastWrite(tombstone.Dot.Writer, tombstone.Dot.Seq, tombstone.Node, store.Find(Buckets.BucketOf(id.Place))!.Version);
        _submits.Add(new SubmitWait(origin, id, [write], AckLevel.K, false, deadline) { Done = Operations.Done, IsDeletion = true });
    }

    private Reply History(HistoryCommand command) =>
        Known(command.Namespace, command.Id) is { } cells ? HistoryPages.Of(cells, command) : Unknown(command.Namespace, command.Id);

    // Null after a refusal.
    private WorkflowCells? Changeable(Origin origin, string @namespace, WorkflowId id)
    {
        var cells = Known(@namespace, id);
        var refusal = cells is null ? Unknown(@namespace, id) : !call.Placement.Acts(cells.Bucket) ? NotOwner : cells.Root is null
            ? NotYet
            : null;
        if (refusal is null) return cells;
        Reply(origin, refusal);
        return null;
    }

    private SubmitWait WaitFor(Origin origin, WorkflowCells cells)
    {
        var level = cells.Submission!.Ack == AckLevel.None ? AckLevel.K : cells.Submission.Ack;
        return new SubmitWait(origin, cells.Id, [.. cells.LastWrites], level, false, call.Now.After(call.Settings.AckTimeout));
    }
}
