using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Describes the workers of one node that serve the same pool with the same handlers and capabilities. Their slots are interchangeable, so
/// the node grants credits (promised free slots) for the group as a whole.
/// </summary>
/// <param name="Number">The group's number, from 1. It isn't reused until the node restarts.</param>
/// <param name="Pool">The pool that the workers serve.</param>
/// <param name="Tools">The full names of the handlers, in ordinal order.</param>
/// <param name="Capabilities">The workers' capabilities, in ordinal order.</param>
/// <param name="IsInProcess">True for handlers in the node's own process, whose attempts end when the node does.</param>
internal sealed record WorkerGroup(long Number, string Pool, string[] Tools, string[] Capabilities, bool IsInProcess)
{
    /// <summary>The maximum number of entries in <see cref="WorkerIds"/>.</summary>
    public const int NamedMax = 16;

    /// <summary>The number of connected workers. A group remains listed for a while after its last worker has gone.</summary>
    public int Workers { get; init; }

    /// <summary>The total slots of the workers that are taking tasks.</summary>
    public int Slots { get; init; }

    /// <summary>The number of workers whose circuit breaker isn't closed.</summary>
    public int Tripped { get; init; }

    /// <summary>The IDs of the first few workers.</summary>
    public IReadOnlyList<string> WorkerIds { get; init; } = [];

    /// <summary>
    /// The JSON Schema of the arguments for each entry in <see cref="Tools"/>. An entry is empty if the handler has no schema.
    /// </summary>
    public IReadOnlyList<string> Schemas { get; init; } = [];

    /// <summary>
    /// The version for each entry in <see cref="Tools"/>. The list is empty unless a workflow method has a version above 1.
    /// </summary>
    internal IReadOnlyList<int> Versions { get; init; } = [];

    /// <summary>The declared limits, or null, for each entry in <see cref="Tools"/>. The list is empty if no handler has any.</summary>
    internal IReadOnlyList<HandlerLimits?> Limits { get; init; } = [];

    /// <summary>The sensitive paths of the handlers that declare any.</summary>
    internal IReadOnlyList<MarkDeclaration> Marks { get; init; } = [];

    /// <summary>Returns the JSON Schema of a tool's arguments, or an empty string if there is none.</summary>
    public string SchemaOf(string tool) => Schemas.ElementAtOrDefault(Array.BinarySearch(Tools, tool, StringComparer.Ordinal)) ?? "";

    /// <summary>Returns true if the workers have a handler for the tool.</summary>
    public bool Has(string tool) => Array.BinarySearch(Tools, tool, StringComparer.Ordinal) >= 0;

    /// <summary>Returns true if the workers have the handler and capabilities that a task needs.</summary>
    public bool Meets(TaskNeed need) => Meets(need.Tool, need.Capabilities);

    internal HandlerLimits? LimitsOf(string tool) => Limits.ElementAtOrDefault(Array.BinarySearch(Tools, tool, StringComparer.Ordinal));

    internal int VersionOf(string tool) => Versions.ElementAtOrDefault(Array.BinarySearch(Tools, tool, StringComparer.Ordinal));

    internal bool Meets(string tool, string capabilities)
    {
        if (!Has(tool)) return false;
        foreach (var range in capabilities.AsSpan().Split(' '))
        {
            if (capabilities.Length > 0 && !Capabilities.Contains(capabilities[range])) return false;
        }

        return true;
    }

    internal static WireForm<WorkerGroup> Form { get; } = new WireForm<WorkerGroup>(
        9,
        static (ref to, group) =>
        {
            to.Write(group.Number);
            to.Write(group.Pool);
            to.WriteTexts(group.Tools);
            to.WriteTexts(group.Capabilities);
            to.Write(group.IsInProcess);
            to.Write(group.Workers);
            to.Write(group.Slots);
            to.WriteTexts(group.WorkerIds);
            to.WriteTexts(group.Schemas);
        },
        static (ref from) => new(from.ReadCount(), from.ReadText(), [.. from.ReadTexts()], [.. from.ReadTexts()], from.ReadBoolean())
        {
            Workers = (int)from.ReadCount(int.MaxValue),
            Slots = (int)from.ReadCount(int.MaxValue),
            WorkerIds = from.ReadTexts(),
            Schemas = from.ReadTexts(),
        })
        .Then(
            static group => group.Tripped > 0,
            static (ref to, group) => to.Write(group.Tripped),
            static (ref from, group) => group with { Tripped = (int)from.ReadCount(int.MaxValue) })
        .Then(
            static group => group.Versions.Count > 0,
            static (ref to, group) => to.WriteList(group.Versions, static (ref one, version) => one.Write(version)),
            static (ref from, group) => group with { Versions = from.ReadList(Packed.ReadIndex) })
        .Then(
            static group => group.Limits.Count > 0,
            static (ref to, group) => to.WriteList(
                group.Limits, static (ref one, limits) => HandlerLimits.Form.Write(ref one, limits)),
            static (ref from, group) => group with
            {
                Limits = from.ReadList(static (ref one) => one.TryReadNil() ? null : HandlerLimits.Form.Read(ref one)),
            })
        .Then(
            static group => group.Marks.Count > 0,
            static (ref to, group) => to.WriteList(group.Marks, static (ref one, marks) => MarkDeclaration.Form.Write(ref one, marks)),
            static (ref from, group) => group with { Marks = from.ReadList(MarkDeclaration.Form.Read) });
}
