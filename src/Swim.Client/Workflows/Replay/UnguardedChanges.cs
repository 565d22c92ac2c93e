namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Recognizes runs that took a change while it was deployed without <see cref="WorkflowContext.Since"/>. Their decisions have the same
/// version as those of older runs, so only their steps tell them apart. Otherwise no code could continue both.
/// </summary>
internal static class UnguardedChanges
{
    // Each costs a replay, and a mistake is usually mended by one of the next versions.
    private const int TrialsMax = 32;

    /// <summary>
    /// After a mismatch, replays the run as if it had taken a change that it seemed to have passed. Returns the instance that has come
    /// furthest, or null if <paramref name="replayAssuming"/> does.
    /// </summary>
    public static async Task<WorkflowInstance?> ResolveAsync(WorkflowInstance? best, Func<int[], Task<WorkflowInstance?>> replayAssuming)
    {
        if (best?.Scheduler.Blockage is not { MayBeOfWrongPath: true }) return best;
        foreach (var change in best.Versions.Passed.OrderDescending().Take(TrialsMax))
        {
            var trial = await replayAssuming([.. best.Versions.Assumed, change]).ConfigureAwait(false);
            if (trial?.Scheduler.Blockage is null || trial.Decisions > best.Decisions)
                return await ResolveAsync(trial, replayAssuming).ConfigureAwait(false);
        }

        return best;
    }
}
