using System.Buffers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Sharing;

namespace Swim.Core.Cells;

/// <summary>
/// Definitions read lately, by their canonical bytes: the workflows of one document share one. Those read first are dropped first; whoever
/// has one keeps it. Documents that differ only in their labels and a concurrency key are variants of one reading.
/// </summary>
internal sealed class SharedDefinitions(int level = LanguageLevel.Spoken, long bytesMax = SharedDefinitions.BytesMax)
{
    /// <summary>
    /// Canonical bytes kept at most, beside those of the latest document. What is read from them takes some ten times as much.
    /// </summary>
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>Definitions kept at most. Small documents that all differ would else fill the memory slowly, for no use.</summary>
    public const int CountMax = 512;

    private const int VariantBytesMax = 32 * 1024;

    /// <summary>The language level that this node understands: definitions above it are held and not read.</summary>
    public int Level => level;

    private readonly Dictionary<ulong, Known> _known = [];
    private readonly Queue<ulong> _order = [];
    private readonly ArrayBufferWriter<byte> _sharedPart = new();

    // Variants are kept apart, because most occur once and would push out what they share.
    private readonly Dictionary<ulong, Known> _variants = [];
    private long _variantBytes;
    private long _bytes;

    /// <summary>What the bytes say; null where this version cannot read them.</summary>
    public WorkflowDefinition? Of(ReadOnlyMemory<byte> canonical)
    {
        var hash = StableHash.Of(canonical.Span);
        if (_known.TryGetValue(hash, out var known) || _variants.TryGetValue(hash, out known)) return Checked(known, canonical.Span);
        return ReadVariant(hash, canonical) ?? Read(hash, canonical);
    }

    // Documents that differ can have one hash.
    private WorkflowDefinition? Checked(Known known, ReadOnlySpan<byte> canonical) =>
        known.Canonical.Span.SequenceEqual(canonical) ? known.Definition : WorkflowReader.FromCanonical(canonical, level).Definition;

    private WorkflowDefinition? ReadVariant(ulong hash, ReadOnlyMemory<byte> canonical)
    {
        _sharedPart.ResetWrittenCount();
        if (canonical.Length > VariantBytesMax || DefinitionVariant.Extract(canonical.Span, _sharedPart) is not { } variant) return null;
        var part = _sharedPart.WrittenSpan;
        var partHash = StableHash.Of(part);
        if (partHash == hash) return null;
        var shared = _known.TryGetValue(partHash, out var known) ? Checked(known, part) : Read(partHash, part.ToArray());
        if (variant.ApplyTo(shared) is not { } definition) return null;
        if (_variants.Count >= CountMax || _variantBytes + canonical.Length > bytesMax) DropVariants();
        _variants[hash] = new Known(canonical, definition);
        _variantBytes += canonical.Length;
        return definition;
    }

    private void DropVariants()
    {
        _variants.Clear();
        _variantBytes = 0;
    }

    private WorkflowDefinition? Read(ulong hash, ReadOnlyMemory<byte> canonical)
    {
        while (LacksRoomFor(canonical.Length) && _known.Remove(_order.Dequeue(), out var oldest))
        {
            _bytes -= oldest.Canonical.Length;
            // They might keep it alive.
            DropVariants();
        }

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
