using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Produces the same bytes as <c>JsonSerializer.SerializeToUtf8Bytes</c>, but writes them to a <see cref="JsonBuffer"/> instead of a rented
/// array. It keeps one idle writer, so that a small value allocates only its own bytes. This class is thread-safe.
/// </summary>
internal sealed class ReusableJsonWriter(JsonSerializerOptions options)
{
    // The serializer's limit if the options set none. A writer's own default is higher.
    private const int DefaultMaxDepth = 64;

    private readonly JsonWriterOptions _format = new()
    {
        Encoder = options.Encoder,
        Indented = options.WriteIndented,
        IndentCharacter = options.IndentCharacter,
        IndentSize = options.IndentSize,
        NewLine = options.NewLine,
        MaxDepth = options.MaxDepth == 0 ? DefaultMaxDepth : options.MaxDepth,
        SkipValidation = true,
    };

    private Output? _idle;

    public byte[] Write(object? value, JsonTypeInfo contract)
    {
        // If serialization throws, the half-written output is dropped.
        var output = Interlocked.Exchange(ref _idle, null) ?? CreateOutput();
        JsonSerializer.Serialize(output.Writer, value, contract);
        var written = output.Buffer.ToArray();
        output.Buffer.Clear();
        output.Writer.Reset();
        Volatile.Write(ref _idle, output);
        return written;
    }

    private Output CreateOutput()
    {
        var buffer = new JsonBuffer();
        return new(buffer, new Utf8JsonWriter(buffer, _format));
    }

    private sealed record Output(JsonBuffer Buffer, Utf8JsonWriter Writer);
}
