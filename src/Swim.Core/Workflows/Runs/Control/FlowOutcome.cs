namespace Swim.Core.Workflows;

/// <summary>
/// The outcome of a task or a loop element, as the tasks that depend on it see it. Unlike <c>TaskState</c>, it distinguishes the reasons
/// for a skip.
/// </summary>
internal enum FlowOutcome : byte
{
    /// <summary>Not finished yet.</summary>
    Open,
    Succeeded,

    /// <summary>Failed, cancelled, or skipped because of a failure.</summary>
    Failed,

    /// <summary>Skipped because of a condition, which doesn't count as a failure.</summary>
    SkippedByCondition,

    /// <summary>Stopped because other elements had already satisfied the completion rule.</summary>
    NotNeeded,
}

/// <summary>Counts a group of tasks or elements by their <c>FlowOutcome</c>. <c>Ended</c> counts all that aren't open.</summary>
internal record struct OutcomeCounts(int Ended, int Succeeded, int Failed, int NotNeeded)
{
    public void Move(FlowOutcome before, FlowOutcome after)
    {
        Add(before, -1);
        Add(after, 1);
    }

    /// <summary>Returns the combined outcome of a group of <paramref name="total"/> tasks.</summary>
    public readonly FlowOutcome Combine(int total) => Ended < total ? FlowOutcome.Open
        : Failed > 0 ? FlowOutcome.Failed
        : NotNeeded > 0 ? FlowOutcome.NotNeeded
        : Succeeded > 0 ? FlowOutcome.Succeeded
        : FlowOutcome.SkippedByCondition;

    private void Add(FlowOutcome outcome, int count)
    {
        if (outcome != FlowOutcome.Open) Ended += count;
        if (outcome == FlowOutcome.Succeeded) Succeeded += count;
        if (outcome == FlowOutcome.Failed) Failed += count;
        if (outcome == FlowOutcome.NotNeeded) NotNeeded += count;
    }
}
