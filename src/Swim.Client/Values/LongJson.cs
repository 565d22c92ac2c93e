using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Parses JSON text that may be large. System.Text.Json converts a string to UTF-8 in a rented array, which the shared pool then keeps for
/// every thread. This class converts long text in an ordinary array instead.
/// </summary>
internal static class LongJson
{
    private const int RentedLengthMax = 16 << 10;

    public static JsonDocument Parse(string json, JsonDocumentOptions options) =>
        json.Length <= RentedLengthMax ? JsonDocument.Parse(json, options) : JsonDocument.Parse(Encoding.UTF8.GetBytes(json), options);

    public static object? Deserialize(string json, JsonTypeInfo contract) => Deserialize(Encoding.UTF8.GetBytes(json), contract);

    public static object? Deserialize(byte[] json, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.Deserialize(json, contract);
        }
        catch (JsonException) when (WholeNumbers.Find(json, contract) is { } numbers)
        {
            return numbers.Deserialize();
        }
    }
}
