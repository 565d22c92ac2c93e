using System.Text.Json;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Journals;

/// <summary>Hashes the canonical input of a call, without the member that has the values of its undo and its limits.</summary>
internal static class ArgumentHash
{
    public static ulong Of(ReadOnlySpan<byte> input, ulong seed)
    {
        try
        {
            return input is [(byte)'{', ..] ? OfMembers(input, seed) : StableHash.Of(input, seed);
        }
        catch (JsonException)
        {
            // No planner stores such an input, but no cell may end a node.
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
