using Google.Protobuf.Collections;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Handles the internal header in which a node passes a run's labels to its handlers. Work that is enqueued with it inherits them.
/// </summary>
internal static class LabelsHeader
{
    public const string Name = "swim-labels";

    /// <summary>Removes the header, so that handlers don't see it.</summary>
    public static IReadOnlyDictionary<string, string> Strip(IReadOnlyDictionary<string, string> headers) =>
        headers.ContainsKey(Name) ? headers.Where(static header => header.Key != Name).ToDictionary() : headers;

    /// <summary>Adds the labels of the running attempt. They don't count toward the limits of the other headers.</summary>
    public static void Inherit(MapField<string, string> headers, TaskContext? attempt)
    {
        if (attempt?.InheritedLabels is { } labels) headers[Name] = labels;
    }
}
