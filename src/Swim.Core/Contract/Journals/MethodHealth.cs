namespace Swim.Core.Contract;

/// <summary>Counts the runs of workflow methods that this node plans and that need an operator's attention.</summary>
/// <param name="WithoutQuorum">The runs that have work to do, but can't reach a quorum of their owners.</param>
/// <param name="Blocked">The runs whose code can't continue.</param>
/// <param name="NearLimit">The runs whose journals (replay logs) have used more than half of a limit.</param>
/// <param name="Report">A message with the causes and remedies, or null if all counts are 0.</param>
internal readonly record struct MethodHealth(int WithoutQuorum, int Blocked, int NearLimit, string? Report);
