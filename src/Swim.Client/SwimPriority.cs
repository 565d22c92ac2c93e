namespace Swim.Client;

/// <summary>Which ready task gets the next free slot. Manual: docs/reference/priorities-and-limits.md.</summary>
public enum SwimPriority
{
    /// <summary>The default.</summary>
    Normal = 0,

    /// <summary>Before all others, however long those have waited.</summary>
    Critical = 1,

    /// <summary>Before normal work.</summary>
    High = 2,

    /// <summary>After normal work.</summary>
    Low = 3,

    /// <summary>After all others, until it has risen by waiting.</summary>
    Background = 4,
}
