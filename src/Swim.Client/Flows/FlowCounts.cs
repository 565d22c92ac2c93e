namespace Swim.Client.Flows;

/// <summary>How the elements of a <c>ForEach</c> have ended.</summary>
/// <param name="Total">The length of the list.</param>
/// <param name="Succeeded">Those for which the whole flow succeeded.</param>
/// <param name="Failed">Those for which it failed, which the loop has tolerated.</param>
public sealed record FlowCounts(int Total, int Succeeded, int Failed);
