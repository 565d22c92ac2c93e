namespace Swim.Core.Replication;

/// <summary>Specifies when waiting runs move to history files, and when they return. See docs/internals/dormant-runs.md.</summary>
internal sealed record DormancyOptions
{
    /// <summary>How long before its deadline a run is read from disk. The default is 2 seconds.</summary>
    public TimeSpan WakeLead { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a run that has been idle before must be unchanged to count as idle again, unless memory is short. The default is 1 minute.
    /// </summary>
    public TimeSpan QuietAfterUse { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The shortest remaining wait for which a run leaves memory. The default is 10 seconds.</summary>
    public TimeSpan WaitMin => 5 * WakeLead;
}
