using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps a task's memory from growing with its attempts. The first attempt and the latest few stay whole, and the others are reduced to
/// the counts in a <see cref="DroppedAttempts"/> cell. The rounds of <c>until</c> are dropped in the same way.
/// </summary>
internal static class AttemptTrimmer
{
    /// <summary>The number of latest attempts that stay whole, including the one that is being claimed.</summary>
    public const int LatestKept = 4;

    // An attempt whose end is missing isn't dropped until this many have followed, because repair may still bring the end to be counted.
    private const int GapAttemptsMax = 16;

    /// <summary>
    /// Drops the attempts that a new claim has made too old. Call it in the claim's log record, so that no replica learns that an attempt
    /// was dropped while its status still names that attempt.
    /// </summary>
    public static void OnClaimed(RunWriter writes, NextAttempt claimed)
    {
        var (cells, task, generation, number) = claimed;
        var last = number - LatestKept;
        if (last < DroppedAttempts.First || !writes.MayDropAttempts) return;
        var before = DroppedAttempts.Of(cells, task.Index, generation);
        var ends = cells.EndsOf(task.Index, generation).Where(ended => ended.Attempt > before.Last).ToList();

        // A workflow method's failed decisions have no end.
        if (!task.IsReplayed) last = LastBeforeGap(ends.Select(static ended => ended.Attempt), before.Last, last);
        if (last <= before.Last) return;
        var dropped = ends.Where(ended => ended.Attempt <= last).Select(static ended => ended.End).ToList();
        var crashes = LossRecord.StoredCrashesOf(cells, task.Index, generation)
            .Where(crash => crash.Attempt > before.Last && crash.Attempt <= last).Select(static crash => crash.Loss);
        var after = new DroppedAttempts(last)
        {
            Failures = before.Failures + dropped.Count(static end => end.IsFailure),
            Snoozes = before.Snoozes + dropped.Count(static end => end.IsSnooze),
            Losses = before.Losses + dropped.Count(static end => end.Lost),
            Preemptions = before.Preemptions + dropped.Count(LossPolicy.IsPreemption),
            Crashes = [.. before.Crashes.Concat(crashes).TakeLast(DroppedAttempts.CrashesMax)],
        };
        Write(writes, cells, task, DroppedAttempts.KeyOf(cells.Id, task.Index, generation).Subkey, after);
    }

    /// <summary>Drops the rounds that a new round has made too old. Call it in the log record of that round's first status.</summary>
    public static void OnRoundStarted(RunWriter writes, WorkflowCells cells, TaskDefinition task, int generation)
    {
        var last = generation + 1 - LatestKept;
        if (last >= DroppedAttempts.First && writes.MayDropAttempts)
            Write(writes, cells, task, DroppedAttempts.RoundsSubkeyOf((ulong)task.Index), new DroppedAttempts(last));
    }

    private static void Write(RunWriter writes, WorkflowCells cells, TaskDefinition task, Subkey key, DroppedAttempts dropped)
    {
        writes.Write(new CellKey(cells.Id, CellKind.DroppedAttempts, key), dropped.Encode());

        // A child's claim proposals are stored in the top-level workflow, so they need a cell there that covers them.
        if (!task.AtMostOnce || cells is not { Lineage: not null, Root: { } root } || !root.MayHave(CellKind.ClaimProposal)) return;
        var proposalsKey = key with { A = ClaimProposalCell.IdentityOf(cells, task.Index) };
        writes.Write(new CellKey(root.Id, CellKind.DroppedAttempts, proposalsKey), new DroppedAttempts(dropped.Last).Encode());
    }

    private static int LastBeforeGap(IEnumerable<int> endedAttempts, int lastDropped, int last)
    {
        var reached = Math.Max(lastDropped, last - GapAttemptsMax);
        foreach (var attempt in endedAttempts)
        {
            if (attempt == reached + 1 && attempt <= last) reached = attempt;
        }

        return reached;
    }
}
