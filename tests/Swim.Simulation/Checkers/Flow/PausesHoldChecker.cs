using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>Nothing starts in the tree of a paused workflow, unless it is stopped. Only a retry after its end undoes a stop.</summary>
internal sealed class PausesHoldChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    private bool _isRetry;

    public override string Name => "PausesHold";

    protected override string? OfWrite(FlowWrite write) =>
        write is { IsClaim: true, State.Cells.Root: { } root }
        && root.Find(CellKind.Paused, default) is { } pause && CellPayloads.Read(pause, static (ref from) => from.ReadBoolean())
        && !(root.Cause != StopCause.None && Use(Excuse.CleanUpDuringPause, write.State, write.Task))
            ? "starts during a pause"
            : null;

    protected override string? OfCell(FlowState state, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Intervention) _isRetry = CellPayloads.Read(cell, Intervention.Read).Kind == HistoryKind.Retried;
        var isActivation = cell.Key is { Kind: CellKind.PhaseEntered, Subkey.C: (ulong)StopCause.None };
        return isActivation && (!_isRetry || state.IsOpen) ? $"{state.Run.Id} is made active, and not by a retry after its end" : null;
    }
}
