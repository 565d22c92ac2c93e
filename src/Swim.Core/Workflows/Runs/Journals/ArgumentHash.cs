using System.Text.Json;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Hashes the arguments of a call that a workflow method makes, from which the call's idempotency key is derived. The <c>swim-extra</c>
/// member of the canonical JSON is left out, because it holds the values for the call's compensation and limits instead of arguments.
/// </summary>
internal static class ArgumentHash
{
    public static ulong Of(ReadOnlySpan<byte> input, ulong seed)
    {
        try
        {
            // The order of a dictionary can differ between processes, and must not change the key.
            input = JsonRewriter.Canonical(input);
            return input is [(byte)'{', ..] ? OfMembers(input, seed) : StableHash.Of(input, seed);
        }
        catch (JsonException)
        {
            // No correct planner stores malformed JSON, but no cell may crash the node.
            return seed;
        }
    }

    private static ulong OfMembers(ReadOnlySpan<byte> input, ulong hash)
    {
        var reader = new Utf8JsonReader(input, new JsonReaderOptions { MaxDepth = int.MaxValue });
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var start = (int)reader.TokenStartIndex;
            var isArgument = !reader.ValueSpan.SequenceEqual("swim-extra"u8);
            reader.Skip();
            if (isArgument) hash = StableHash.Of(input[start..(int)reader.BytesConsumed], hash);
        }

        return hash;
    }
}
