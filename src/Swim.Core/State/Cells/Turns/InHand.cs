using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Identifies what the core is working on: a top-level workflow, or a schedule with its name.</summary>
internal readonly record struct Subject(WorkflowId Id, string? Schedule = null)
{
    /// <summary>Returns the description that appears in log messages.</summary>
    public override string ToString() => Schedule is null ? $"workflow {Id}" : $"schedule {Schedule} ({Id})";
}

/// <summary>
/// Tracks the workflow or schedule that the core is currently working on, so that the host can name the cause if the core hangs or throws.
/// </summary>
internal sealed class InHand
{
    /// <summary>
    /// The current workflow or schedule, or the default value if there is none. Another thread can read the value, but may see a mixture of
    /// two values. After an exception, read it in an exception filter, before the stack is unwound.
    /// </summary>
    public Subject Subject { get; private set; }

    /// <summary>
    /// A counter that increases with each workflow during a scan of all workflows, such as after startup. It shows that a long call is
    /// making progress.
    /// </summary>
    public long Passed { get; internal set; }

    /// <summary>Makes the subject current until the result is disposed of.</summary>
    internal Scope BeginScope(Subject subject)
    {
        var scope = new Scope(this, Subject);

        // A nested scope for the same ID must not erase the schedule's name.
        if (subject.Id != Subject.Id || subject.Schedule is not null) Subject = subject;
        return scope;
    }

    internal readonly ref struct Scope(InHand tracker, Subject previous)
    {
        public void Dispose() => tracker.Subject = previous;
    }
}
