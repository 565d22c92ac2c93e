using System.Text.Json;

namespace Swim.Core.Runs.Journals;

/// <summary>Takes the member with the values of its undo and its limits out of the canonical input of a call.</summary>
internal static class StepArgumentJson
{
    private static ReadOnlySpan<byte> Extra => "swim-extra"u8;

    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> input)
    {
        try
        {
            return input.Span is [(byte)'{', ..] && input.Span.IndexOf(Extra) >= 0 ? WithoutExtra(input) : input;
        }
        catch (JsonException)
        {
            // No planner stores such an input, but no cell may end a node.
            return input;
        }
    }

    private static ReadOnlyMemory<byte> WithoutExtra(ReadOnlyMemory<byte> input)
    {
        var reader = new Utf8JsonReader(input.Span, new JsonReaderOptions { MaxDepth = int.MaxValue });
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var before = input.Span[..(int)reader.TokenStartIndex];
            var isExtra = reader.ValueSpan.SequenceEqual(Extra);
            reader.Skip();
            if (!isExtra) continue;
            var after = input.Span[(int)reader.BytesConsumed..];
            byte[] rest = after is [(byte)',', ..] ? [.. before, .. after[1..]] : [.. before.TrimEnd((byte)','), .. after];
            return rest;
        }

        return input;
    }
}
