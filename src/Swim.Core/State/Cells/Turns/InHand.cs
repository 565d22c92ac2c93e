using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>A top-level workflow, or a schedule with its name.</summary>
public readonly record struct Subject(WorkflowId Id, string? Schedule = null)
{
    /// <summary>As a log names it.</summary>
    public override string ToString() => Schedule is null ? $"workflow {Id}" : $"schedule {Schedule} ({Id})";
}

/// <summary>What the core is working on, so that its host can name the cause when a call never returns, or throws.</summary>
public sealed class InHand
{
    /// <summary>
    /// Default for nothing in particular. Another thread may read it, and may then see a mixture of two. After an exception it must be
    /// read in a filter, before the stack is unwound.
    /// </summary>
    public Subject Subject { get; private set; }

    /// <summary>
    /// Rises with each workflow of a pass over all that are held, as after a start. Such a call may be long without standing still.
    /// </summary>
    public long Passed { get; internal set; }

    /// <summary>It is in hand until the result is disposed of.</summary>
    internal Holding Take(Subject subject)
    {
        var holding = new Holding(this, Subject);
        if (subject.Id != Subject.Id || subject.Schedule is not null) Subject = subject;
        return holding;
    }

    internal readonly ref struct Holding(InHand hand, Subject before)
    {
        public void Dispose() => hand.Subject = before;
    }
}
