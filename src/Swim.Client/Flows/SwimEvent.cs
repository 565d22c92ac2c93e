using System.Globalization;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>The name of an event and the type of its payload, shared by the flow that waits and the code that signals.</summary>
/// <typeparam name="T">The payload.</typeparam>
public sealed class SwimEvent<T>
{
    /// <summary>An event of this name, which is also what <c>swim signal</c> takes.</summary>
    /// <exception cref="ArgumentException">The name is empty, or has control characters.</exception>
    public SwimEvent(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        Name = name.Any(char.IsControl) ? throw new ArgumentException("The name of an event must be one line.", nameof(name)) : name;
    }

    /// <summary>Such as <c>approval</c>, or with a subject <c>approval/7</c>.</summary>
    public string Name { get; }

    /// <summary>The event for the one wait whose <c>by</c> gave this value.</summary>
    public SwimEvent<T> For(string subject) => new(Name + Subjects.Separator + subject);

    /// <inheritdoc cref="For(string)"/>
    public SwimEvent<T> For(long subject) => For(subject.ToString(CultureInfo.InvariantCulture));

    /// <inheritdoc cref="For(string)"/>
    public SwimEvent<T> For(Guid subject) => For(subject.ToString());

    /// <inheritdoc/>
    public override string ToString() => Name;
}
