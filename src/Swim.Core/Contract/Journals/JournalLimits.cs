namespace Swim.Core.Contract;

/// <summary>
/// The limits for the run of a workflow method and its journal (its stored decisions). A run that would exceed a limit is blocked.
/// </summary>
internal static class JournalLimits
{
    /// <summary>The maximum number of calls and waits in one run.</summary>
    public const int StepsMax = 50_000;

    /// <summary>The size limit for all decisions of one run together.</summary>
    public const int BytesMax = 64 << 20;

    /// <summary>The size limit for the inputs of one decision, and separately for its commands.</summary>
    public const int DecisionBytesMax = 3 << 20;

    /// <summary>The size limit for the status that a method publishes.</summary>
    public const int StatusBytesMax = 32 << 10;

    /// <summary>The size limit for the value with which a method replies to a request.</summary>
    public const int ReplyBytesMax = 32 << 10;

    /// <summary>The size limit for a name, an error code, an event ID or a source location.</summary>
    public const int TextBytesMax = 1_024;

    /// <summary>The size limit for the error message in a method's command.</summary>
    public const int MessageBytesMax = 4_096;

    /// <summary>The target size of a page of a journal. A page ends with the decision that exceeds this size.</summary>
    public const int PageBytes = 1 << 20;
}
