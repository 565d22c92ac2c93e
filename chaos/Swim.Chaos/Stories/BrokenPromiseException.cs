namespace Swim.Chaos;

/// <summary>Ends a play in which the cluster did not do what the manual says.</summary>
internal sealed class BrokenPromiseException(string message) : Exception(message);
