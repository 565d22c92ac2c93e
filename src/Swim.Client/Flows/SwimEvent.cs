using System.Globalization;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>Defines the name and payload type of a signal, for both the sender and the workflow that waits for it.</summary>
/// <typeparam name="T">The type of the signal's payload.</typeparam>
/// <example>
/// <code>
/// var shipped = new SwimEvent&lt;string&gt;("shipped");
///
/// // In the workflow method:
/// string trackingNumber = await wf.WaitForAsync(shipped);
///
/// // In the sender:
/// var run = await swim.FindAsync("order-7");
/// if (run is not null) await run.SignalAsync(shipped, "parcel-42");
/// </code>
/// </example>
public sealed class SwimEvent<T>
{
    /// <summary>Initializes a new instance of the <see cref="SwimEvent{T}"/> class.</summary>
    /// <param name="name">The signal's name. The <c>swim signal</c> command takes the same name.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is empty, is white space or contains control characters.</exception>
    public SwimEvent(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        Name = name.Any(char.IsControl) ? throw new ArgumentException("The name of an event must be one line.", nameof(name)) : name;
    }

    /// <summary>Gets the signal's name, including any subject, such as <c>approval</c> or <c>approval/7</c>.</summary>
    public string Name { get; }

    /// <summary>
    /// Gets a value indicating whether the signal is an approval, which the dashboard lists, and which a typed flow accepts only as a clear
    /// yes or no. By default, it is one if the name contains <c>approv</c>.
    /// </summary>
    /// <remarks>Setting this property changes a typed flow's document.</remarks>
    public bool? IsApproval { get; init; }

    /// <summary>
    /// Gets a value indicating whether a workflow method discards a signal whose payload can't be deserialized. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// By default, such a signal blocks the run. With this option, the worker logs a warning and the wait continues. In a rolling
    /// deployment, an old worker also discards payloads that only your new code can read. Typed flows ignore this option.
    /// </remarks>
    public bool DiscardUnreadable { get; init; }

    /// <summary>Creates an event for a specific subject, so that several waits can each receive their own signal.</summary>
    /// <param name="subject">The value that identifies the wait. In a typed flow, this is the value that <c>by</c> selects.</param>
    /// <returns>An event with the same options, whose name ends with a slash and the subject.</returns>
    public SwimEvent<T> For(string subject) =>
        new(Name + SubjectNames.Separator + subject) { IsApproval = IsApproval, DiscardUnreadable = DiscardUnreadable };

    /// <inheritdoc cref="For(string)"/>
    public SwimEvent<T> For(long subject) => For(subject.ToString(CultureInfo.InvariantCulture));

    /// <inheritdoc cref="For(string)"/>
    public SwimEvent<T> For(Guid subject) => For(subject.ToString());

    /// <inheritdoc/>
    public override string ToString() => Name;
}
