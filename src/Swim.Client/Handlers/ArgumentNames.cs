using System.Text.Json;

namespace Swim.Client.Handlers;

/// <summary>
/// Caches the JSON names of a handler's arguments under the naming policy of <paramref name="Json"/>, so that enqueueing a job doesn't
/// convert them again.
/// </summary>
internal sealed record ArgumentNames(JsonSerializerOptions Json, string[] Names)
{
    /// <summary>Gets each name as the UTF-8 bytes <c>"name":</c>, which precede its value in a JSON object.</summary>
    public byte[][] Prefixes { get; } = Array.ConvertAll(Names, PrefixOf);

    public static byte[] PrefixOf(string name) => [(byte)'"', .. JsonEncodedText.Encode(name).EncodedUtf8Bytes, .. "\":"u8];
}
