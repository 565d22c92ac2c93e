namespace Swim.Client;

/// <summary>Ends an attempt without a failure, so that the task runs again later. <see cref="TaskContext.Snooze"/> creates it.</summary>
public sealed class TaskSnoozedException : Exception
{
    internal TaskSnoozedException(TimeSpan delay)
        : base($"The handler has put its work off for {delay:c}.") => Delay = delay;

    /// <summary>Gets the time until the next attempt.</summary>
    public TimeSpan Delay { get; }
}
