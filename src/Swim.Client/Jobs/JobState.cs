namespace Swim.Client.Jobs;

/// <summary>Specifies how far a job has come.</summary>
public enum JobState
{
    /// <summary>It waits for another job or for an event, or is paused. A node before version 0.5 reports every wait as this.</summary>
    Waiting = 0,

    /// <summary>It waits for the end of its delay, or of a snooze.</summary>
    Scheduled = 1,

    /// <summary>It is due, and waits for a slot or for its turn under a limit.</summary>
    Queued = 2,

    /// <summary>An attempt runs, or the job is being cancelled.</summary>
    Running = 3,

    /// <summary>It waits for its next attempt after a failure.</summary>
    Retrying = 4,

    /// <summary>It has succeeded.</summary>
    Succeeded = 5,

    /// <summary>It has failed for good.</summary>
    Failed = 6,

    /// <summary>It was cancelled or replaced.</summary>
    Cancelled = 7,
}
