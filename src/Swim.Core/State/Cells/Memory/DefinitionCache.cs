using System.Buffers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Caches parsed workflow definitions by their canonical bytes, so that workflows with the same document share one definition. The oldest
/// definition is evicted first, and workflows that use it keep their reference. Documents that differ only in their labels, a
/// concurrency key and a job's own settings are variants, which share most of one parsed definition.
/// </summary>
internal sealed class DefinitionCache(int level = ClusterVersion.Latest, long bytesMax = DefinitionCache.BytesMax)
{
    /// <summary>
    /// The maximum total of cached canonical bytes, not counting the latest document. The parsed definitions take about ten times as much.
    /// </summary>
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>
    /// The maximum number of cached definitions. Without it, many small and distinct documents would slowly fill the memory for no benefit.
    /// </summary>
    public const int CountMax = 512;

    private const int VariantBytesMax = 32 * 1024;

    /// <summary>The highest language level that this node supports. Definitions above it are stored, but not parsed.</summary>
    public int Level => level;

    private readonly Dictionary<ulong, CachedDefinition> _byHash = [];
    private readonly Queue<ulong> _evictionOrder = [];
    private readonly ArrayBufferWriter<byte> _withDefaultSettings = new();
    private readonly ArrayBufferWriter<byte> _sharedPart = new();

    // Variants are cached separately, because most occur only once and would evict the definitions that they share.
    private readonly Dictionary<ulong, CachedDefinition> _variantByHash = [];
    private long _variantBytes;
    private long _bytes;

    /// <summary>Returns the parsed definition, or null if this version can't parse it.</summary>
    public WorkflowDefinition? GetOrParse(ReadOnlyMemory<byte> canonical)
    {
        var hash = StableHash.Of(canonical.Span);
        if (_byHash.TryGetValue(hash, out var cached) || _variantByHash.TryGetValue(hash, out cached))
            return VerifyOrParse(cached, canonical.Span);
        return ParseVariant(hash, canonical) ?? ParseAndCache(hash, canonical);
    }

    // The bytes are compared, because different documents can have the same hash.
    private WorkflowDefinition? VerifyOrParse(CachedDefinition cached, ReadOnlySpan<byte> canonical) =>
        cached.Canonical.Span.SequenceEqual(canonical) ? cached.Definition : WorkflowReader.FromCanonical(canonical, level).Definition;

    private WorkflowDefinition? ParseVariant(ulong hash, ReadOnlyMemory<byte> canonical)
    {
        if (canonical.Length > VariantBytesMax) return null;
        _withDefaultSettings.ResetWrittenCount();
        _sharedPart.ResetWrittenCount();
        var settings = JobSettings.Extract(canonical.Span, _withDefaultSettings);
        var part = settings is null ? canonical.Span : _withDefaultSettings.WrittenSpan;
        var variant = DefinitionVariant.Extract(part, _sharedPart);
        if (variant is not null) part = _sharedPart.WrittenSpan;
        else if (settings is null) return null;
        var partHash = StableHash.Of(part);

        // If the document has no varying parts, it is its own shared part and isn't a variant.
        if (partHash == hash) return null;
        var shared = _byHash.TryGetValue(partHash, out var cached) ? VerifyOrParse(cached, part) : ParseAndCache(partHash, part.ToArray());
        var definition = variant is { } labelsAndKey ? labelsAndKey.ApplyTo(shared) : shared;
        if (definition is not null && settings is { } own) definition = own.ApplyTo(definition);
        if (definition is null) return null;
        if (_variantByHash.Count >= CountMax || _variantBytes + canonical.Length > bytesMax) DropVariants();
        _variantByHash[hash] = new CachedDefinition(canonical, definition);
        _variantBytes += canonical.Length;
        return definition;
    }

    private void DropVariants()
    {
        _variantByHash.Clear();
        _variantBytes = 0;
    }

    private WorkflowDefinition? ParseAndCache(ulong hash, ReadOnlyMemory<byte> canonical)
    {
        while (MustEvictFor(canonical.Length) && _byHash.Remove(_evictionOrder.Dequeue(), out var oldest))
        {
            _bytes -= oldest.Canonical.Length;
            // A cached variant might keep the evicted definition alive.
            DropVariants();
        }

        var definition = WorkflowReader.FromCanonical(canonical.Span, level).Definition;
        // A short loop can expand to very many tasks. Such a definition isn't cached, because the limit counts only canonical bytes.
        if (definition?.Template is not null && definition.Tasks.Count > canonical.Length) return definition;
        _byHash[hash] = new CachedDefinition(canonical, definition);
        _evictionOrder.Enqueue(hash);
        _bytes += canonical.Length;
        return definition;
    }

    private bool MustEvictFor(int bytes) => _byHash.Count >= CountMax || (_bytes > 0 && _bytes + bytes > bytesMax);

    private readonly record struct CachedDefinition(ReadOnlyMemory<byte> Canonical, WorkflowDefinition? Definition);
}
