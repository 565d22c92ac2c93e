namespace Swim.Client;

/// <summary>The exception that a handler throws to postpone its task without failing it.</summary>
/// <remarks>
/// Create this exception with <see cref="TaskContext.Snooze"/>. If your handler catches all exceptions, let this one propagate.
/// </remarks>
public sealed class TaskSnoozedException : Exception
{
    internal TaskSnoozedException(TimeSpan delay)
        : base($"The handler has put its work off for {delay:c}.") => Delay = delay;

    /// <summary>Gets the delay before the task runs again.</summary>
    public TimeSpan Delay { get; }
}
