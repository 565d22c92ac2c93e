namespace Swim.Client;

/// <summary>Specifies which queued jobs and tasks start first.</summary>
/// <remarks>
/// To prevent starvation, queued work rises by one priority each minute by default, up to <see cref="High"/>. See
/// docs/reference/priorities-and-limits.md.
/// </remarks>
public enum SwimPriority
{
    /// <summary>The work starts after <see cref="High"/> work and before <see cref="Low"/> work. This is the default.</summary>
    Normal = 0,

    /// <summary>The work starts before work of any other priority, no matter how long that work has waited.</summary>
    Critical = 1,

    /// <summary>The work starts after <see cref="Critical"/> work and before <see cref="Normal"/> work.</summary>
    High = 2,

    /// <summary>The work starts after <see cref="Normal"/> work and before <see cref="Background"/> work.</summary>
    Low = 3,

    /// <summary>The work starts last, unless it has waited long enough for its priority to rise.</summary>
    Background = 4,
}
