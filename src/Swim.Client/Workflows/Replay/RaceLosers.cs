using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Tracks the calls with compensations that succeeded after they had lost a race, without being cancelled. The method may still use such a
/// call, but awaiting a finished task leaves no trace. So when the method returns, <c>WorkflowRunner</c> replays it in a trial that
/// withholds those results. If the trial never waits for them, and makes the same decisions, the method hasn't used them.
/// </summary>
internal sealed class RaceLosers
{
    private readonly List<Step> _withheld = [];

    /// <summary>Gets the numbers of the calls that nothing was awaiting any longer when they succeeded.</summary>
    public SortedSet<int> Succeeded { get; } = [];

    /// <summary>Gets or sets the numbers of the calls whose results a trial withholds, or null outside a trial.</summary>
    public IReadOnlySet<int>? OnTrial { get; set; }

    /// <summary>Gets the numbers of the withheld calls that the trial has waited for.</summary>
    public HashSet<int> Awaited { get; } = [];

    /// <summary>Records the success of a step. Returns true if its task must stay unfinished.</summary>
    public bool TryWithhold(Step step)
    {
        if (OnTrial?.Contains(step.Number) == true)
        {
            _withheld.Add(step);
            return true;
        }

        if (step.HasCompensation && RuntimeInternals.HasLostRace(step.Completion)) Succeeded.Add(step.Number);
        return false;
    }

    /// <summary>Notes which withheld calls the method is waiting for, now that its code is idle.</summary>
    public void OnIdle()
    {
        foreach (var step in _withheld)
        {
            if (RuntimeInternals.HasContinuations(step.Completion)) Awaited.Add(step.Number);
        }
    }
}
