using System.Runtime.InteropServices;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>Remembers the short templates that this thread has parsed lately. No result depends on what it holds.</summary>
internal static class RecentTemplates
{
    private const int Slots = 256;
    private const int LengthMax = 128;

    [ThreadStatic]
    private static (string? Text, ValueTemplate Template)[]? _recent;

    /// <inheritdoc cref="ValueTemplate.Parse"/>
    public static ValueTemplate? Parse(string text, out string fault)
    {
        if (text.Length > LengthMax) return ValueTemplate.Parse(text, out fault);
        _recent ??= new (string?, ValueTemplate)[Slots];
        ref var slot = ref _recent[StableHash.Of(MemoryMarshal.AsBytes(text.AsSpan())) % Slots];
        fault = "";
        if (slot.Text == text) return slot.Template;
        var template = ValueTemplate.Parse(text, out fault);
        if (template is not null) slot = (text, template);
        return template;
    }
}
