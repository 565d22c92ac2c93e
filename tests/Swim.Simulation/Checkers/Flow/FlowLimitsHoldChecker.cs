using Swim.Core.Primitives;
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
        var (elements, own) = (state.Run.Tasks.Chunk(state.Run.Width).ToList(), write.Task / state.Run.Width);

        // A further task, attempt or round of an active element adds no element to those under way.
        if (IsActive(state, elements[own])) return null;
        var goesOn = IsBetweenTasks(state, elements[own]);
        var ahead = elements.Where(IsAhead).Count();
        return ahead < most ? null : $"starts while {ahead} other elements are under way or come first, with a limit of {most}";

        bool IsAhead(int[] tasks, int element)
        {
            if (IsActive(state, tasks)) return true;
            if (!tasks.Any(task => state[task].IsOpen)) return false;
            return goesOn ? element < own && IsBetweenTasks(state, tasks) : element < own || IsBetweenTasks(state, tasks);
        }
    }

    private static bool IsActive(FlowState state, int[] tasks) => tasks.Any(task => state[task].IsOpen && state.HasStarted(task));

    // An element with a task that was opened again starts anew.
    private static bool IsBetweenTasks(FlowState state, int[] tasks) =>
        tasks.Any(task => state[task].State is TaskState.Succeeded or TaskState.Failed)
        && !tasks.Any(task => state[task].IsOpen && state.Cells.StatusOf(task) is { Generation: > 0 });
}
