using Swim.Client.Workflows.Replay;
using Swim.V1;

namespace Swim.Client.Workflows.Serving;

/// <summary>
/// Finds out which losers of races a finishing method has used. A trial replays the run while it withholds the results of some losers. If
/// it never waits for them, and produces the same values as a replay with all results, the method hasn't used them.
/// </summary>
/// <param name="replayWithout">Replays the whole run without the given results. It returns null if the journal can't be read now.</param>
internal sealed class LoserTrials(Func<IReadOnlySet<int>, Task<WorkflowInstance?>> replayWithout)
{
    // Each trial replays the whole journal. A loop over `Task.WhenAny` would otherwise need one for each of its calls.
    private const int TrialsMax = 8;

    private readonly HashSet<int> _unused = [];
    private readonly HashSet<int> _awaited = [];

    // The steps without which the run behaves differently, although nothing waits for them.
    private readonly HashSet<int> _observed = [];

    /// <summary>Returns the commands that have the losers compensated or reported, or null if the journal can't be read now.</summary>
    public async Task<List<DecisionCommand>?> FindUnusedAsync(List<LostBranch> branches)
    {
        if (!await TryRunAsync([.. branches.Select(static branch => branch.LastStep).Where(static step => step > 0)]).ConfigureAwait(false))
            return null;

        // The earlier calls of an async method may have been used within it, so they are only reported.
        return
        [
            .. branches.Where(branch => !IsUsed(branch)).SelectMany(static branch => branch.Calls).Distinct().Order().Select(call =>
                new DecisionCommand { Kind = DecisionCommand.Types.Kind.Unused, Step = call, KeepEffects = !_unused.Contains(call) }),
        ];
    }

    // The difference that an async method makes may be its own doing.
    private bool IsUsed(LostBranch branch) =>
        _awaited.Contains(branch.LastStep) || (!branch.IsMethod && _observed.Contains(branch.LastStep));

    private async Task<bool> TryRunAsync(SortedSet<int> steps)
    {
        if (steps.Count == 0) return true;
        if (await replayWithout(new HashSet<int>()).ConfigureAwait(false) is not { } control) return false;
        if (control.Scheduler.BlockReason is not null) return true;
        var candidates = new Queue<SortedSet<int>>([steps]);
        for (var trials = 0; trials < TrialsMax && candidates.TryDequeue(out var losers); trials++)
        {
            if (await replayWithout(new HashSet<int>([.. _unused, .. losers])).ConfigureAwait(false) is not { } trial) return false;
            _awaited.UnionWith(trial.Steps.Losers.Awaited);
            var rest = new SortedSet<int>(losers.Except(_awaited));
            if (rest.Count == 0) continue;
            var isSame = trial.Scheduler.BlockReason is null && trial.Steps.Losers.OutputHash == control.Steps.Losers.OutputHash;

            // A method that only checks the status of a task behaves differently without waiting for it, so each half is tried alone.
            if (rest.Count < losers.Count) candidates.Enqueue(rest);
            else if (isSame) _unused.UnionWith(rest);
            else if (rest.Count == 1) _observed.UnionWith(rest);
            else rest.Chunk((rest.Count + 1) / 2).ToList().ForEach(half => candidates.Enqueue([.. half]));
        }

        return true;
    }
}
