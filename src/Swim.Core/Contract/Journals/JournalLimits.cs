using Swim.Core.Workflows;

namespace Swim.Core.Contract.Journals;

/// <summary>The bounds of a workflow method's run. A run that would pass one is blocked.</summary>
internal static class JournalLimits
{
    /// <summary>The language level that has workflow methods.</summary>
    public const int Level = LanguageLevel.OfMethods;

    /// <summary>The language level that has requests and continue-as-new.</summary>
    public const int LevelOfChains = LanguageLevel.OfJobControl;

    /// <summary>The calls and waits of one run.</summary>
    public const int StepsMax = 50_000;

    /// <summary>All decisions of one run together.</summary>
    public const int BytesMax = 64 << 20;

    /// <summary>The inputs of one decision, and likewise its commands.</summary>
    public const int DecisionBytesMax = 3 << 20;

    public const int StatusBytesMax = 32 << 10;

    public const int ReplyBytesMax = 32 << 10;

    /// <summary>A name, a code, an event's ID or a place in the source.</summary>
    public const int TextBytesMax = 1_024;

    public const int MessageBytesMax = 4_096;

    /// <summary>A page of a journal ends with the decision that takes it past this size.</summary>
    public const int PageBytes = 1 << 20;
}
