namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Recovers runs that took a code change while it was deployed without a <see cref="WorkflowContext.Since"/> guard. Their decisions have
/// the same version as those of older runs, so only their steps tell them apart. Without this, no version of the code could continue both
/// kinds of run.
/// </summary>
internal static class UnguardedChanges
{
    // Each trial costs a replay, and a missing guard is usually added within the next few versions.
    private const int TrialsMax = 32;

    /// <summary>
    /// If a replay was blocked, repeats it as if the run had taken one of the changes that it seemed to skip. Returns the instance that got
    /// furthest, or null if <paramref name="replayAssuming"/> returns null.
    /// </summary>
    public static async Task<WorkflowInstance?> ResolveAsync(WorkflowInstance? best, Func<int[], Task<WorkflowInstance?>> replayAssuming)
    {
        if (best?.Scheduler.BlockReason is not { MayBeWrongPath: true }) return best;
        foreach (var change in best.Versions.Skipped.OrderDescending().Take(TrialsMax))
        {
            var trial = await replayAssuming([.. best.Versions.Assumed, change]).ConfigureAwait(false);
            if (trial?.Scheduler.BlockReason is null || trial.DecisionCount > best.DecisionCount)
                return await ResolveAsync(trial, replayAssuming).ConfigureAwait(false);
        }

        return best;
    }
}
