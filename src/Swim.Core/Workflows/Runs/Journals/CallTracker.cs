using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Tracks the planner's pending work for the calls (steps) of one workflow method run. Each call runs as a child workflow, and is
/// identified here by its step number. A decision is one resumption of the method, which receives finished calls as its inputs. Nothing
/// here is stored, and all of it can be rebuilt from the cells.
/// </summary>
internal sealed class CallTracker
{
    private const long LongWaitMs = 60_000;

    private readonly Dictionary<int, long> _finishMsByStep = [];
    private readonly SortedSet<(long AtMs, int Step)> _finished = [];

    // The open calls that haven't started because of `AwaitedStops`.
    private readonly SortedDictionary<int, Step> _blocked = [];

    // The time at which the wait of each blocked call becomes long. A later call never has an earlier time.
    private readonly SortedDictionary<int, long> _longWaitMsByStep = [];

    public CallTracker(IEnumerable<Step> steps)
    {
        foreach (var step in steps) Touch(step);
    }

    /// <summary>The calls that the planner must examine, because they or their children have changed.</summary>
    public SortedSet<int> Touched { get; } = [];

    /// <summary>The calls that the method no longer awaits, but whose children are still running.</summary>
    public HashSet<int> Stopping { get; } = [];

    /// <summary>
    /// The calls whose child workflow has finished, but whose saga may still run compensations, and the waits whose requests are rolling
    /// back. The value is the saga's ID.
    /// </summary>
    public Dictionary<int, ulong> Compensating { get; } = [];

    /// <summary>The messages that may be sent now, and that haven't reached their recipients or are waiting for a reply.</summary>
    public SortedSet<int> Undelivered { get; } = [];

    /// <summary>The steps that were added to <see cref="Undelivered"/> since the planner last sent messages.</summary>
    public SortedSet<int> ChangedMessages { get; } = [];

    /// <summary>True if no step prevents the run from finishing.</summary>
    public bool IsDone => Touched.Count + Stopping.Count + Compensating.Count + Undelivered.Count == 0;

    /// <summary>The open calls whose children have finished, earliest first. Their results are inputs for the next decision.</summary>
    public IReadOnlyCollection<(long AtMs, int Step)> Finished => _finished;

    /// <summary>The maximum number of inputs for the next decision. Null unless the last decision left some inputs waiting.</summary>
    public int? InputsMax { get; set; }

    /// <summary>
    /// The stopped calls that must finish their cleanup before any call made since their stop may start. <c>ClosedIn</c> is the journal
    /// entry that stopped the call. A wait whose request is rolling back holds up later calls in the same way.
    /// </summary>
    public SortedSet<(int ClosedIn, int Step)> AwaitedStops { get; } = [];

    /// <summary>Returns a stopped call that prevents this call from starting, or null.</summary>
    public int? FindBlocker(Step call) =>
        AwaitedStops.Count > 0 && AwaitedStops.Min.ClosedIn <= call.OpenedBy.Number ? AwaitedStops.Min.Step : null;

    /// <summary>The run's time at which <see cref="TakeLongWaits"/> will next return a call, or null.</summary>
    public long? NextLongWaitMs => _longWaitMsByStep.Count == 0 ? null : _longWaitMsByStep.First().Value;

    /// <summary>Holds back a call that has a blocker. <paramref name="calledMs"/> is the time of the decision that made the call.</summary>
    public void Block(Step call, long calledMs)
    {
        _blocked[call.Number] = call;
        _longWaitMsByStep[call.Number] = calledMs + LongWaitMs;
    }

    /// <summary>Returns the blocked calls whose wait has become long since the last invocation, oldest first.</summary>
    public List<Step> TakeLongWaits(long nowMs)
    {
        var calls = _longWaitMsByStep.TakeWhile(wait => wait.Value <= nowMs).Select(wait => _blocked[wait.Key]).ToList();
        foreach (var call in calls) _longWaitMsByStep.Remove(call.Number);
        return calls;
    }

    /// <summary>Touches the oldest blocked call if it may start now. Anything that blocks that call also blocks all later ones.</summary>
    public bool TryRelease()
    {
        if (_blocked.Values.FirstOrDefault() is not { } oldest || FindBlocker(oldest) is not null) return false;
        Touch(oldest);
        return true;
    }

    /// <summary>Returns true until the planner has seen that the compensations of this wait's request have finished.</summary>
    public bool IsSettling(Step wait) => Touched.Contains(wait.Number) || Compensating.ContainsKey(wait.Number);

    /// <summary>Marks a step for the planner to examine, and clears its earlier classification.</summary>
    public void Touch(Step step)
    {
        if (step is { IsWait: true, Scope: null }) return;
        if (step is { IsWait: false, Scope: { Outcome: SagaVerdict.Due } failed }) Touch(failed.Wait);
        Touched.Add(step.Number);
        Undelivered.Remove(step.Number);
        Stopping.Remove(step.Number);
        Compensating.Remove(step.Number);
        AwaitedStops.Remove((step.IsWait ? step.Scope!.DecidedIn : step.ClosedIn, step.Number));
        _blocked.Remove(step.Number);
        _longWaitMsByStep.Remove(step.Number);
        if (_finishMsByStep.Remove(step.Number, out var atMs)) _finished.Remove((atMs, step.Number));
    }

    public void OnFinished(Step step, long atMs)
    {
        _finishMsByStep[step.Number] = atMs;
        _finished.Add((atMs, step.Number));
    }
}
