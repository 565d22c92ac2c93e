using System.Text.Json;

namespace Swim.Core.Workflows;

/// <summary>
/// Extracts the arguments to display from the JSON input of a workflow method's call. It removes the <c>swim-extra</c> member,
/// which holds the values for the call's compensation and limits.
/// </summary>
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
            // No correct planner stores malformed JSON, but no cell may crash the node.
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
