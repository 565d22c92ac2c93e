using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Swim.Client.Jobs;

namespace Swim.Hangfire.Jobs;

/// <summary>Reads and writes what the adapter stores. The application's JSON options must not affect that format.</summary>
internal static class StoredJson
{
    private const string Argument = "payload";

    // Lists don't show members with this prefix.
    private const string InputMember = "swim-hangfire";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new ExactStringConverter() },
    };

    /// <summary>Gets the arguments of a task that passes the payload in the input to its handler.</summary>
    public static JsonObject References => new() { [Argument] = JobArguments.ReferenceTo(InputMember) };

    /// <summary>Writes an input. Lists show <paramref name="call"/> in parentheses after the workflow's name.</summary>
    public static byte[] InputOf<T>(T payload, string call, string? due = null)
    {
        // The node reads this as a plain string, so half of a surrogate pair is replaced.
        var shown = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(call));
        return JsonSerializer.SerializeToUtf8Bytes(new Input<T>(shown, due, payload), Options);
    }

    public static T ReadInput<T>(string json) => Read<Input<T>>(json).Payload;

    public static T ReadArguments<T>(string json) => Read<Arguments<T>>(json).Payload;

    public static T ReadArguments<T>(JsonElement json) => json.Deserialize<Arguments<T>>(Options)!.Payload;

    public static T Read<T>(string json) => JsonSerializer.Deserialize<T>(json, Options)!;

    public static JsonElement Write<T>(T value) => JsonSerializer.SerializeToElement(value, Options);

    public static int SizeOf<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options).Length;

    private sealed record Input<T>(
        [property: JsonPropertyName("swim-call")] string Call,
        [property: JsonPropertyName("swim-due")] string? Due,
        [property: JsonPropertyName(InputMember)] T Payload);

    private sealed record Arguments<T>([property: JsonPropertyName(Argument)] T Payload);
}
