using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>A call, or an async method of the application, that has lost a race.</summary>
/// <param name="LastStep">The step whose success has completed the branch, or 0 if the branch hasn't succeeded.</param>
/// <param name="Calls">The branch's successful calls that have compensations.</param>
/// <param name="IsMethod">True for an async method.</param>
internal sealed record LostBranch(int LastStep, List<int> Calls, bool IsMethod);

/// <summary>
/// Tracks the branches that have lost a race, and whose calls have had effects. The method may still use such a branch, but awaiting a
/// finished task leaves no trace. So when the method finishes, <c>LoserTrials</c> replays it with the branch's last result withheld.
/// </summary>
internal sealed class RaceLosers
{
    private readonly List<(Step Step, V1.DecisionInput Result)> _withheld = [];

    // The successful calls with compensations that belong to a request or signal, and so aren't rolled back with the run.
    private readonly HashSet<int> _callsOfRequests = [];

    // The successful calls with compensations, under each branch that contains them.
    private readonly Dictionary<Task, List<int>> _calls = [];

    // The step that has last resumed each lost branch, or 0 if that step hasn't succeeded.
    private readonly Dictionary<Task, int> _lost = [];

    /// <summary>Gets or sets the numbers of the steps whose results a trial withholds, or null outside a trial.</summary>
    public IReadOnlySet<int>? OnTrial { get; set; }

    /// <summary>Gets the numbers of the withheld steps that the trial has waited for.</summary>
    public HashSet<int> Awaited { get; } = [];

    /// <summary>Gets a hash of the values that the trial has produced, most of which a replay doesn't compare with the journal.</summary>
    public int OutputHash { get; private set; }

    /// <summary>Records the success of a step. Returns true if its task must stay unfinished.</summary>
    public bool TryWithhold(Step step, V1.DecisionInput result)
    {
        OnEnding(step, isSuccess: true);
        if (OnTrial?.Contains(step.Number) != true) return false;
        _withheld.Add((step, result));
        return true;
    }

    /// <summary>Notes the branches of a step. Call it before the step's task completes.</summary>
    public void OnEnding(Step step, bool isSuccess)
    {
        var isEffect = isSuccess && step.HasCompensation;
        if (OnTrial is not null || (_calls.Count == 0 && !isEffect)) return;
        if (isEffect && step.StartedBy is { HasOwnScope: true }) _callsOfRequests.Add(step.Number);
        var chain = RuntimeInternals.WithAwaiters(step.Completion);
        var branches = chain.FindAll(RuntimeInternals.IsAsyncMethod);
        var hasLost = RuntimeInternals.HasLostRace(chain[^1]);
        if (hasLost && isEffect && branches.Count == 0) branches.Add(step.Completion);
        foreach (var branch in branches)
        {
            _lost.Remove(branch);
            if (isEffect && !_calls.TryAdd(branch, [step.Number])) _calls[branch].Add(step.Number);
        }

        if (hasLost && branches is [.., var outermost]) _lost[outermost] = isSuccess ? step.Number : 0;
    }

    /// <summary>Removes and returns the withheld results that the method is waiting for, now that its code is idle.</summary>
    public IReadOnlyList<(Step Step, V1.DecisionInput Result)> TakeAwaited()
    {
        if (_withheld.Count == 0) return [];
        var awaited =
            _withheld.FindAll(static held => !RuntimeInternals.HasLostRace(RuntimeInternals.WithAwaiters(held.Step.Completion)[^1]));
        Awaited.UnionWith(awaited.Select(static held => held.Step.Number));
        _withheld.RemoveAll(held => Awaited.Contains(held.Step.Number));
        return awaited;
    }

    public void OnReplayed(DecisionDraft draft)
    {
        if (OnTrial is null) return;
        var next = draft.Successor;
        OutputHash = HashCode.Combine(OutputHash, draft.ReplyHash, draft.StatusJson, next?.Command.Json, next?.Document);
        foreach (var step in draft.Opened) OutputHash = HashCode.Combine(OutputHash, step.InputJson, step.DeadlineMs);
    }

    /// <summary>Returns the lost branches of a finished method, except for those that its rollback covers.</summary>
    public List<LostBranch> FindBranches(bool hasReturned) =>
    [
        .. from entry in _calls
           where hasReturned || entry.Value.Exists(_callsOfRequests.Contains)
           let branch = entry.Key
           where branch.IsCompleted ? _lost.ContainsKey(branch) : RuntimeInternals.HasLostRace(branch)
           select new LostBranch(branch.IsCompletedSuccessfully ? _lost[branch] : 0, entry.Value, RuntimeInternals.IsAsyncMethod(branch)),
    ];
}
