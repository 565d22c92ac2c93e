namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Defines the limits on a run of a workflow method. Nodes enforce them too, but only the worker can name the source line that exceeds one.
/// </summary>
internal static class RunLimits
{
    public const int StepsMax = 50_000;
    public const int JournalBytesMax = 64 << 20;
    public const int DecisionBytesMax = 3 << 20;
    public const int ResultBytesMax = 2 << 20;
    public const int StatusBytesMax = 32 << 10;
    public const int ReplyBytesMax = 32 << 10;

    // The thresholds of `WorkflowContext.IsLong`. Replays depend on them, so they must never change. A run of this size and a full backlog
    // of signals fit on the smallest node.
    public const int StepsOfLongRun = 2_000;
    public const int ReceivedBytesOfLongRun = 2 << 20;

    public const int CodeLengthMax = 64;
    public const int MessageLengthMax = 1_024;

    /// <summary>Truncates text to a number of Unicode characters, each of which takes at most four bytes.</summary>
    public static string Truncate(string text, int length) =>
        text.Length <= length ? text : string.Concat(text.EnumerateRunes().Take(length));
}
