namespace Swim.Core.Contract;

/// <summary>
/// Reports that some runs of workflow methods need an operator. The text counts them, and describes one with its cause and remedy.
/// </summary>
internal sealed record MethodTrouble(MethodTroubleKind Kind, string Text) : Notice;

/// <summary>The reason why runs of workflow methods need an operator.</summary>
internal enum MethodTroubleKind
{
    NoQuorum,
    Blocked,
    NearLimit,
}
