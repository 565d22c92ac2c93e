using System.Text.Json;

namespace Swim.Client.Handlers;

/// <summary>The names of a handler's arguments under the naming policy of <paramref name="Json"/>.</summary>
internal sealed record ArgumentNames(JsonSerializerOptions Json, string[] Plain)
{
    /// <summary>Gets what precedes each value in a JSON object.</summary>
    public byte[][] Prefixes { get; } = Array.ConvertAll(Plain, PrefixOf);

    public static byte[] PrefixOf(string name) => [(byte)'"', .. JsonEncodedText.Encode(name).EncodedUtf8Bytes, .. "\":"u8];
}
