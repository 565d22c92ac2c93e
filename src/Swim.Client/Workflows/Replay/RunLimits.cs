namespace Swim.Client.Workflows.Replay;

/// <summary>The bounds of a run. Nodes enforce them too, but only the worker can name the line that passes one.</summary>
internal static class RunLimits
{
    public const int StepsMax = 50_000;
    public const int JournalBytesMax = 64 << 20;
    public const int DecisionBytesMax = 3 << 20;
    public const int ResultBytesMax = 2 << 20;
    public const int StatusBytesMax = 32 << 10;
    public const int ReplyBytesMax = 32 << 10;

    // Replays depend on these two values, so they must never change. Such a run and a full backlog fit on the smallest node.
    public const int StepsOfLongRun = 2_000;
    public const int ReceivedBytesOfLongRun = 2 << 20;

    public const int CodeLengthMax = 64;
    public const int MessageLengthMax = 1_024;

    /// <summary>Shortens a text to so many characters, of at most four bytes each.</summary>
    public static string Cut(string text, int length) => text.Length <= length ? text : string.Concat(text.EnumerateRunes().Take(length));
}
