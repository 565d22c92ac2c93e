using System.Buffers;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Documents;

namespace Swim.Node.Http;

/// <summary>
/// Reads the bodies of HTTP API requests. A body that carries a workflow is either the document itself, in YAML or JSON, or a JSON request
/// message, which is recognized by its <c>document</c> property. A schedule can have a <c>job</c> property instead.
/// </summary>
internal static class RequestBody
{
    /// <summary>The maximum size of a body, which is the same as for a gRPC message.</summary>
    public const int BytesMax = 40 << 20;

    /// <summary>The field of a schedule that replaces its document.</summary>
    public const string JobField = "job";

    private const int EmptyBytesMax = 1 << 10;
    private const string DocumentField = "document";

    /// <summary>The accepted media types, with the document format of each. The first two are the preferred ones.</summary>
    public static IReadOnlyList<(string MediaType, string Format)> MediaTypes { get; } =
        [("application/yaml", "yaml"), ("application/json", "json"), ("application/x-yaml", "yaml"), ("text/yaml", "yaml"),
            ("text/x-yaml", "yaml")];

    /// <summary>Reads a document or a request message into <paramref name="fields"/>. Throws an API error if the body is invalid.</summary>
    public static async Task ReadAsync(HttpRequest request, RequestFields fields)
    {
        var format = FormatOf(request);
        var text = await ReadTextAsync(request).ConfigureAwait(false);
        if (format == "json" && TryReadRequestMessage(text, fields)) return;

        fields.Set(DocumentField, text);
        // The query may name a version of the body's format, such as yaml4.
        if (!request.Query["format"].ToString().StartsWith(format, StringComparison.Ordinal)) fields.Set("format", format);
    }

    /// <summary>
    /// Rejects a request that has a body although its route doesn't read one. The body's content would otherwise be silently ignored.
    /// An empty JSON object is accepted, because many HTTP clients send one with every POST request.
    /// </summary>
    public static async Task ThrowUnlessEmptyAsync(HttpRequest request)
    {
        if (!HasBody(request)) return;
        if (request.ContentLength is null or <= EmptyBytesMax && IsEmpty(await ReadTextAsync(request).ConfigureAwait(false))) return;
        throw ApiErrors.Invalid("This path accepts no body other than {}. Put the fields into the query.");

        static bool IsEmpty(string text) =>
            text.AsSpan().Trim() is [] || (text.AsSpan().Trim() is ['{', .. var inner, '}'] && inner.IsWhiteSpace());
    }

    /// <summary>Reads and validates a JSON body. Returns null if the body is absent or blank.</summary>
    public static async Task<UserJson?> ValidateJsonAsync(HttpRequest request)
    {
        if (!request.HasJsonContentType()) return HasBody(request) ? throw Unsupported("Content-Type must be application/json.") : null;
        var text = await ReadTextAsync(request).ConfigureAwait(false);
        if (string.IsNullOrWhiteSpace(text)) return null;
        if (UserJson.TryRead(text, out var json, out var error)) return json;
        throw error.Code == DocumentErrorCode.ResourceExhausted
            ? TooLarge(error.Message)
            : ApiErrors.Invalid($"The body is not valid JSON: {error}");
    }

    /// <summary>Stores a JSON body, if there is one, in a field without parsing it.</summary>
    public static async Task ReadJsonAsync(HttpRequest request, RequestFields fields, string field)
    {
        if (!HasBody(request)) return;
        if (!request.HasJsonContentType()) throw Unsupported("Content-Type must be application/json.");
        fields.Set(field, await ReadTextAsync(request).ConfigureAwait(false));
    }

    /// <summary>Reads a body that is a whole batch, by the protobuf JSON mapping.</summary>
    public static async Task ReadBatchAsync(HttpRequest request, IMessage message)
    {
        if (!request.HasJsonContentType()) throw Unsupported("Content-Type must be application/json.");
        var text = await ReadTextAsync(request).ConfigureAwait(false);
        EntryLimits.CheckJsonBatch(Encoding.UTF8.GetBytes(text));
        try
        {
            message.MergeFrom(JsonParser.Default.Parse(text, message.Descriptor).ToByteArray());
        }
        catch (Exception problem) when (problem is InvalidProtocolBufferException or InvalidJsonException)
        {
            throw ApiErrors.Invalid($"The body is no {message.Descriptor.Name} in JSON: {DocumentPath.Shorten(problem.Message)}");
        }
    }

    private static bool HasBody(HttpRequest request) => request.ContentLength > 0 || request.Headers.TransferEncoding.Count > 0;

    private static string FormatOf(HttpRequest request)
    {
        if (request.Headers.ContentEncoding is { Count: > 0 } coding
            && !coding.ToString().Equals("identity", StringComparison.OrdinalIgnoreCase))
            throw Unsupported("Content-Encoding is not supported. Send the body uncompressed.");
        if (MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            && (type.Charset.Length == 0 || type.Charset.StartsWith("utf", StringComparison.OrdinalIgnoreCase)))
        {
            foreach (var (mediaType, format) in MediaTypes)
            {
                if (type.MediaType.Equals(mediaType, StringComparison.OrdinalIgnoreCase)) return format;
            }
        }

        throw Unsupported("Content-Type must be application/yaml or application/json, in UTF-8.");
    }

    private static HttpRefusal Unsupported(string message) =>
        new(StatusCodes.Status415UnsupportedMediaType, "UNSUPPORTED_MEDIA_TYPE", message);

    private static HttpRefusal TooLarge(string message) => new(StatusCodes.Status413PayloadTooLarge, "RESOURCE_EXHAUSTED", message);

    private static async Task<string> ReadTextAsync(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = BytesMax;
        using var bytes = new MemoryStream();
        using var rented = MemoryPool<byte>.Shared.Rent(16 << 10);
        var buffer = rented.Memory;
        var transfer = request.HttpContext.Features.Get<TransferMonitor>();
        // The size is checked here too. In an application, the server's limit may already be read-only, or middleware may decompress the
        // body.
        while (await request.Body.ReadAsync(buffer, request.HttpContext.RequestAborted).ConfigureAwait(false) is > 0 and var length)
        {
            transfer?.EndWait(length);
            if (bytes.Length + length > BytesMax) throw TooLarge($"The body has more than {BytesMax} bytes. Pass large data by reference.");
            transfer?.OnArrived(bytes.Length + length);
            bytes.Write(buffer.Span[..length]);
            if (transfer is { Bytes: > 0 }) transfer.BeginWait();
        }

        transfer?.EndWait(0);
        return TextDecoding.Decode(bytes.GetBuffer(), (int)bytes.Length, out var problem)
            ?? throw ApiErrors.Invalid($"The body {problem}.");
    }

    // Returns false unless the body is a request message. Malformed JSON is left to the document parser, which reports its position.
    private static bool TryReadRequestMessage(string text, RequestFields fields)
    {
        var utf8 = Encoding.UTF8.GetBytes(text);
        if (utf8.Length > DocumentLimits.JsonBytesMax && IsRequestMessage(utf8))
            throw TooLarge($"The request has {utf8.Length} bytes, with its document and input; as JSON it can have "
                + $"{DocumentLimits.JsonBytesMax}. Pass large data by reference.");
        if (!JsonDocumentReader.Read(utf8).TryGet(out var root, out _)) return false;
        var members = root.Members.ToList();
        if (fields.Message is V1.CreateScheduleRequest schedule
            && members.FindIndex(static member => member is { Name: JobField, Value.Kind: not DocumentKind.Null }) is >= 0 and var index)
        {
            schedule.Job = JobBody.ReadScheduled(members[index].Value);
            members.RemoveAt(index);
        }
        else if (!members.Exists(static member => member.Name == DocumentField))
        {
            return false;
        }

        EntryLimits.CheckJsonFields(members);
        foreach (var member in members) fields.Set(member.Name, member.Value.ToJsonNode());
        return true;
    }

    // Looks for a top-level `document` property without building a tree, because the body is too large to parse.
    private static bool IsRequestMessage(byte[] utf8)
    {
        var reader = new Utf8JsonReader(utf8);
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.PropertyName && reader.CurrentDepth == 1 && reader.ValueTextEquals(DocumentField))
                    return true;
            }

            return false;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
