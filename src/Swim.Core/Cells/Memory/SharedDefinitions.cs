using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>
/// Definitions read lately, by their canonical bytes: the workflows of one document share one. Those read first are dropped first; whoever
/// has one keeps it.
/// </summary>
internal sealed class SharedDefinitions(int level = LanguageLevel.Spoken, long bytesMax = SharedDefinitions.BytesMax)
{
    /// <summary>
    /// Canonical bytes kept at most, beside those of the latest document. What is read from them takes some ten times as much.
    /// </summary>
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>Definitions kept at most. Small documents that all differ would else fill the memory slowly, for no use.</summary>
    public const int CountMax = 512;

    /// <summary>The language level that this node understands: definitions above it are held and not read.</summary>
    public int Level => level;

    private readonly Dictionary<ulong, Known> _known = [];
    private readonly Queue<ulong> _order = [];
    private long _bytes;

    /// <summary>What the bytes say; null where this version cannot read them.</summary>
    public WorkflowDefinition? Of(ReadOnlyMemory<byte> canonical)
    {
        var hash = StableHash.Of(canonical.Span);
        if (!_known.TryGetValue(hash, out var known)) return Read(hash, canonical);
        // Documents that differ can have one hash.
        return known.Canonical.Span.SequenceEqual(canonical.Span)
            ? known.Definition
            : WorkflowReader.FromCanonical(canonical.Span, level).Definition;
    }

    private WorkflowDefinition? Read(ulong hash, ReadOnlyMemory<byte> canonical)
    {
        while (LacksRoomFor(canonical.Length) && _known.Remove(_order.Dequeue(), out var oldest))
            _bytes -= oldest.Canonical.Length;
        var definition = WorkflowReader.FromCanonical(canonical.Span, level).Definition;
        // A few bytes may stand for very many tasks.
        if (definition?.Template is not null && definition.Tasks.Count > canonical.Length) return definition;
        _known[hash] = new Known(canonical, definition);
        _order.Enqueue(hash);
        _bytes += canonical.Length;
        return definition;
    }

    private bool LacksRoomFor(int bytes) => _known.Count >= CountMax || (_bytes > 0 && _bytes + bytes > bytesMax);

    private readonly record struct Known(ReadOnlyMemory<byte> Canonical, WorkflowDefinition? Definition);
}
