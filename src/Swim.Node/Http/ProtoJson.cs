using System.Text;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>
/// Writes the API's messages as JSON. It uses the protobuf JSON mapping with the field names of the proto files, and includes fields that
/// have their default values.
/// </summary>
internal static class ProtoJson
{
    /// <summary>The content type of a response that consists of one message.</summary>
    public const string ContentType = "application/json";

    private static readonly JsonFormatter Formatter =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true).WithFormatDefaultValues(true));

    /// <summary>Formats a message on one line.</summary>
    public static string Text(IMessage message) => Formatter.Format(message);

    /// <summary>Writes a message as the whole response.</summary>
    public static Task WriteAsync(HttpContext context, IMessage message) => WriteAsync(context, ContentType, Text(message) + "\n");

    /// <summary>Writes text as the whole response, with a Content-Length header.</summary>
    public static Task WriteAsync(HttpContext context, string contentType, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        context.Response.ContentType = contentType;
        context.Response.ContentLength = bytes.Length;
        return TransferMonitor.WriteAsync(context.Response, bytes, context.RequestAborted);
    }
}
