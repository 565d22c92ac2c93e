namespace Swim.Core.Runs.Control;

/// <summary>
/// The outcome of a task or a loop element, as the tasks that depend on it see it. Unlike <c>TaskState</c>, it distinguishes the reasons
/// for a skip.
/// </summary>
internal enum Ending : byte
{
    /// <summary>Not finished yet.</summary>
    Open,
    Succeeded,

    /// <summary>Failed, cancelled, or skipped because of a failure.</summary>
    Failed,

    /// <summary>Skipped because of a condition, which doesn't count as a failure.</summary>
    Passed,

    /// <summary>Stopped because other elements had already satisfied the completion rule.</summary>
    NotNeeded,
}

/// <summary>Counts a group of tasks or elements by their <c>FlowOutcome</c>. <c>Ended</c> counts all that aren't open.</summary>
internal record struct Tally(int Ended, int Succeeded, int Failed, int NotNeeded)
{
    public void Move(Ending before, Ending after)
    {
        Add(before, -1);
        Add(after, 1);
    }

    /// <summary>Returns the combined outcome of a group of <paramref name="total"/> tasks.</summary>
    public readonly Ending Of(int total) => Ended < total ? Ending.Open
        : Failed > 0 ? Ending.Failed
        : NotNeeded > 0 ? Ending.NotNeeded
        : Succeeded > 0 ? Ending.Succeeded
        : Ending.Passed;

    private void Add(Ending ending, int count)
    {
        if (ending != Ending.Open) Ended += count;
        if (ending == Ending.Succeeded) Succeeded += count;
        if (ending == Ending.Failed) Failed += count;
        if (ending == Ending.NotNeeded) NotNeeded += count;
    }
}
