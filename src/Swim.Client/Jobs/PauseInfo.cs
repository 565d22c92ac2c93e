namespace Swim.Client.Jobs;

/// <summary>Describes a pool or handler that is paused, or was resumed under a rate limit.</summary>
/// <param name="Name">The name of the pool or handler.</param>
/// <param name="Rate">The rate limit, such as <c>100/1m</c>, or <see langword="null"/> while it is paused.</param>
/// <param name="Reason">The note that was given with the pause, or an empty string.</param>
/// <param name="Since">The time of the last change.</param>
public sealed record PauseInfo(string Name, string? Rate, string Reason, DateTimeOffset Since)
{
    /// <summary>Gets a value indicating whether no job can start.</summary>
    public bool IsPaused => Rate is null;
}
