namespace Swim.Client;

/// <summary>The limits within which a client submits to its nodes.</summary>
/// <param name="WaitMs">How long a submission that wants the result waits for it in the same call.</param>
/// <param name="Concurrency">How many entries of a batch are under way at once, where they are sent singly.</param>
internal sealed record SubmitLimits(int WaitMs, int Concurrency)
{
    // The wait is short, since it is a part of each try's time, and a node that stands still should be left soon.
    public static SubmitLimits Default { get; } = new(WaitMs: 1_000, Concurrency: 16);
}
