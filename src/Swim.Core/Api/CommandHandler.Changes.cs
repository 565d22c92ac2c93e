using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Runs;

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
            state.WritePrincipal(cancel.Id, CellKind.Canceller, cancel.By);
            state.WriteStop(cells, StopCause.Cancelled);
            Plan(cancel.Id);
            outcome = cells.Run!.Outcome;
        }

        Reply(origin, new CancelAccepted(outcome));
    }

    private void Signal(Origin origin, SignalCommand signal)
    {
        if (Changeable(origin, signal.Namespace, signal.Id) is not { Root: { } root }) return;
        var sent = new EventValue(signal.Name, signal.EventId, signal.Payload.ToArray());
        var isKnown = Signals.IsKnown(root, sent);
        if (!isKnown && Signals.TryStore(state, root, sent) is { } refusal) Reply(origin, refusal);
        else AnswerWhenDurable(origin, root, isKnown);
    }

    // Null after a refusal.
    private WorkflowCells? Changeable(Origin origin, string @namespace, WorkflowId id)
    {
        var cells = Known(@namespace, id);
        var refusal = cells is null ? Unknown(@namespace, id) : !state.Placement.Acts(cells.Bucket) ? NotOwner : cells.Root is null ? NotYet : null;
        if (refusal is null) return cells;
        Reply(origin, refusal);
        return null;
    }

    private void AnswerWhenDurable(Origin origin, WorkflowCells cells, bool existing)
    {
        var level = cells.Submission!.Ack == AckLevel.None ? AckLevel.K : cells.Submission.Ack;
        _submits.Add(new SubmitWait(origin, cells.Id, [.. cells.LastWrites], level, existing, state.Now.After(state.Settings.AckTimeout)));
    }
}
