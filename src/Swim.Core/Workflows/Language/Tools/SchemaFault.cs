namespace Swim.Core.Workflows;

/// <summary>Describes a part of a task's arguments that violates the JSON Schema of its tool.</summary>
/// <param name="Steps">The path to the value, as member names (strings) and element indexes (integers).</param>
/// <param name="Message">The error message.</param>
internal sealed record SchemaFault(IReadOnlyList<object> Steps, string Message)
{
    /// <summary>The name that <see cref="Message"/> suggests at its end, or an empty string if no name is similar.</summary>
    public string Suggestion { get; init; } = "";

    /// <summary>Returns the error's location in the document, given the location of the task's arguments.</summary>
    internal LocatedNode LocationIn(LocatedNode arguments) => Steps.Aggregate(arguments, static (location, step) =>
        step is int index ? location.Item(index) : location.NameOf(location.Node.Members.First(member => step.Equals(member.Name))));
}
