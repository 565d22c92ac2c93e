using System.Diagnostics.CodeAnalysis;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Reports that a step can't start because of a value, such as the key of a message's recipient. The workflow method gets a
/// <see cref="StepFailedException"/> instead.
/// </summary>
/// <remarks>
/// Nothing is recorded, so the rules for such values must be the same in a replay. A stricter rule needs an exemption for recorded steps.
/// </remarks>
[SuppressMessage("Design", "CA1032", Justification = "It is always created with a reason.")]
[SuppressMessage("Design", "CA1064", Justification = "It never reaches the application.")]
internal sealed class InvalidValueException(string name, string message) : Exception(message)
{
    /// <summary>Gets the name of the signal or the handler.</summary>
    public string Name => name;
}
