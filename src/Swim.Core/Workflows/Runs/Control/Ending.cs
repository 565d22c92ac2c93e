namespace Swim.Core.Runs.Control;

/// <summary>What the state of a task or an element means for those that wait for it.</summary>
internal enum Ending : byte
{
    Open,
    Succeeded,

    /// <summary>Failed, cancelled, or skipped because of a failure.</summary>
    Failed,

    /// <summary>Skipped by a condition, which is no failure.</summary>
    Passed,

    /// <summary>Stopped because others had done enough.</summary>
    NotNeeded,
}

/// <summary>How many have ended in each way.</summary>
internal record struct Tally(int Ended, int Succeeded, int Failed, int NotNeeded)
{
    public void Move(Ending before, Ending after)
    {
        Add(before, -1);
        Add(after, 1);
    }

    /// <summary>How <paramref name="total"/> tasks have ended together.</summary>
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
