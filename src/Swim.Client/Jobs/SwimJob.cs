namespace Swim.Client.Jobs;

/// <summary>Stands in the lambda of a schedule for values that only a run knows.</summary>
public static class SwimJob
{
    /// <summary>The time of the run's tick, in UTC. Write it as a whole argument: <c>m => m.Digest(SwimJob.Tick)</c>.</summary>
    /// <exception cref="InvalidOperationException">Always: it has no value outside of a run.</exception>
    public static DateTimeOffset Tick => throw new InvalidOperationException(
        "SwimJob.Tick can only be a whole argument in the lambda of AddSchedule or SetScheduleAsync. "
        + "Pass it as it is, and compute in the handler.");
}
