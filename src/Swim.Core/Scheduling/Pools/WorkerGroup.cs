using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Pools;

/// <summary>The workers of one node that serve a pool alike. Their slots are interchangeable, so credits are given by group.</summary>
/// <param name="Number">From 1; never used again within a life of the node.</param>
/// <param name="Pool">Which pool.</param>
/// <param name="Tools">Whole names, in ordinal order.</param>
/// <param name="Capabilities">In ordinal order.</param>
/// <param name="IsInProcess">True for handlers in the node's own process: their attempts end with the node.</param>
public sealed record WorkerGroup(long Number, string Pool, string[] Tools, string[] Capabilities, bool IsInProcess)
{
    /// <summary>Most of <see cref="WorkerIds"/>.</summary>
    public const int NamedMax = 16;

    /// <summary>How many are connected; 0 for a while after the last has gone.</summary>
    public int Workers { get; init; }

    /// <summary>The slots of those that take tasks.</summary>
    public int Slots { get; init; }

    /// <summary>How many of them have a circuit breaker that is not closed.</summary>
    public int Tripped { get; init; }

    /// <summary>The first of them.</summary>
    public IReadOnlyList<string> WorkerIds { get; init; } = [];

    /// <summary>The JSON Schema of the arguments of each of <see cref="Tools"/>; empty where there is none.</summary>
    public IReadOnlyList<string> Schemas { get; init; } = [];

    /// <summary>The version of each of <see cref="Tools"/>. It is empty unless a workflow method has one above 1.</summary>
    internal IReadOnlyList<int> Versions { get; init; } = [];

    /// <summary>That of one tool; empty where there is none.</summary>
    public string SchemaOf(string tool) => Schemas.ElementAtOrDefault(Array.BinarySearch(Tools, tool, StringComparer.Ordinal)) ?? "";

    /// <summary>True when they have a handler for the tool.</summary>
    public bool Has(string tool) => Array.BinarySearch(Tools, tool, StringComparer.Ordinal) >= 0;

    /// <summary>True when they can run a task with that need.</summary>
    public bool Meets(TaskNeed need) => Meets(need.Tool, need.Capabilities);

    internal int VersionOf(string tool) => Versions.ElementAtOrDefault(Array.BinarySearch(Tools, tool, StringComparer.Ordinal));

    internal bool Meets(string tool, string capabilities)
    {
        if (!Has(tool)) return false;
        foreach (var word in capabilities.AsSpan().Split(' '))
        {
            if (capabilities.Length > 0 && !Capabilities.Contains(capabilities[word])) return false;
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
            LanguageLevel.OfFailures,
            static group => group.Tripped > 0,
            static (ref to, group) => to.Write(group.Tripped),
            static (ref from, group) => group with { Tripped = (int)from.ReadCount(int.MaxValue) })
        .Then(
            LanguageLevel.OfMethods,
            static group => group.Versions.Count > 0,
            static (ref to, group) => to.WriteList(group.Versions, static (ref one, version) => one.Write(version)),
            static (ref from, group) => group with { Versions = from.ReadList(Packed.ReadIndex) });
}
