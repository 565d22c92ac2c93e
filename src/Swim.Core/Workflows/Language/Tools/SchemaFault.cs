using Swim.Core.Workflows.Reading;

namespace Swim.Core.Workflows.Tools;

/// <summary>A part of a task's arguments that does not fit the schema of its tool.</summary>
/// <param name="Steps">The names of members and the indexes of elements that lead to it.</param>
/// <param name="Message">What is wrong.</param>
public sealed record SchemaFault(IReadOnlyList<object> Steps, string Message)
{
    /// <summary>What was probably meant, which <see cref="Message"/> ends by asking for; empty where nothing is near.</summary>
    public string Suggestion { get; init; } = "";

    /// <summary>Where it stands in the document.</summary>
    internal PlacedNode PlaceIn(PlacedNode arguments) => Steps.Aggregate(arguments, static (place, step) =>
        step is int index ? place.Item(index) : place.NameOf(place.Node.Members.First(member => step.Equals(member.Name))));
}
