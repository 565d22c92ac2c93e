namespace Swim.Core.Contract;

/// <summary>Summarizes the work that this node holds back, because it is in a minority or a quorum check has taken seconds.</summary>
/// <param name="Decisions">The number of irreversible decisions that wait for such a check.</param>
/// <param name="Report">A message with the causes and the remedies, or null if nothing is held back.</param>
internal readonly record struct HeldWorkHealth(int Decisions, string? Report)
{
    /// <summary>The part of the report that says why this node is in a minority, or null if it isn't. It names no workflow.</summary>
    public string? Minority { get; init; }
}
