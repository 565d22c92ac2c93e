using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// Nothing starts after a <c>timeout</c>. The elements of a loop start in order, and no more of them than <c>max_concurrency</c>.
/// </summary>
internal sealed class FlowLimitsHoldChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "FlowLimitsHold";

    protected override string? OfWrite(FlowWrite write)
    {
        var (state, body) = (write.State, write.State.Run.Body);
        if (!write.IsClaim || write.Written.Section > 0) return null;
        if (write.WallMs > state.DeadlineMs) return "starts after the timeout";
        if (!body.IsLoop || body.MaxConcurrency is not { } most) return null;
        var open = new FlowCompletion(state).Elements.Take(write.Task / state.Run.Width).Count(static end => end.IsOpen);
        return open < most ? null : $"starts while {open} earlier elements are open, with a limit of {most}";
    }
}
