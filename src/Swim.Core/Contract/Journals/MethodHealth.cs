namespace Swim.Core.Contract.Journals;

/// <summary>Counts the runs of workflow methods that one node plans, and that need an operator.</summary>
/// <param name="WithoutQuorum">They have something to do, and too few of their owners answer.</param>
/// <param name="Blocked">Their decisions fail.</param>
/// <param name="NearLimit">Their journals are past half of a limit.</param>
/// <param name="Report">It has the causes and remedies, and is null if all counts are 0.</param>
internal readonly record struct MethodHealth(int WithoutQuorum, int Blocked, int NearLimit, string? Report);
