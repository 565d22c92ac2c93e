using System.Globalization;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Swim.Core.Primitives;

namespace Swim.Node.Calls;

/// <summary>
/// A gRPC interceptor that shortens long error messages. Most gRPC clients accept only 8 KiB of headers or trailers, and show nothing at
/// all if there is more. The HTTP port calls the same services without this limit.
/// </summary>
internal sealed class TrailerLimit : Interceptor
{
    /// <summary>
    /// The limit for the encoded message in <c>grpc-message</c> plus its copy in <see cref="ApiErrors.Trailer"/>. The rest of the 8 KiB is
    /// left for headers that the server and proxies add.
    /// </summary>
    public const int BytesMax = 7 << 10;

    // The .NET client accepts 64 KiB, and programs that use it rely on getting the whole message.
    private const string UnlimitedUserAgent = "grpc-dotnet/";

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            return await continuation(request, context).ConfigureAwait(false);
        }
        catch (RpcException failure) when (IsTooLong(failure, context))
        {
            throw Shortened(failure);
        }
    }

    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            await continuation(request, responseStream, context).ConfigureAwait(false);
        }
        catch (RpcException failure) when (IsTooLong(failure, context))
        {
            throw Shortened(failure);
        }
    }

    /// <summary>
    /// Returns the first lines of <paramref name="message"/> that fit, followed by the number of omitted lines. If even the first line
    /// doesn't fit, it is truncated.
    /// </summary>
    public static string Shorten(string message)
    {
        if (EncodedSizeInThirds(message) <= 3 * BytesMax) return message;
        var lines = message.Split('\n');
        var remaining = (3 * BytesMax) - EncodedSizeInThirds(OmittedLinesNote(lines.Length));
        var shown = lines.TakeWhile(line => (remaining -= EncodedSizeInThirds(line + "\n")) >= 0).ToList();
        if (shown.Count == 0) shown.Add(TruncateLine(lines[0]));
        return string.Join('\n', shown) + (shown.Count < lines.Length ? OmittedLinesNote(lines.Length - shown.Count) : "");
    }

    private static string OmittedLinesNote(int lines) =>
        string.Create(CultureInfo.InvariantCulture, $"\nand {lines} more: ValidateWorkflow ('swim validate') shows all of them.");

    private static string TruncateLine(string line)
    {
        var text = new StringBuilder();
        var remaining = (3 * BytesMax) - EncodedSizeInThirds(OmittedLinesNote(int.MaxValue)) - EncodedSizeInThirds("…");
        foreach (var rune in line.EnumerateRunes())
        {
            if ((remaining -= EncodedSizeInThirds(rune.ToString())) < 0) break;
            text.Append(rune);
        }

        return text.Append('…').ToString();
    }

    private static bool IsTooLong(RpcException failure, ServerCallContext context) =>
        EncodedSizeInThirds(failure.Status.Detail) > 3 * BytesMax
            && context.RequestHeaders.GetValue("user-agent")?.StartsWith(UnlimitedUserAgent, StringComparison.Ordinal) is not true;

    private static RpcException Shortened(RpcException failure)
    {
        var message = Shorten(failure.Status.Detail);
        var error = failure.Trailers.GetValueBytes(ApiErrors.Trailer) is { } bytes
            ? V1.Error.Parser.ParseFrom(bytes)
            : new V1.Error { Code = EnumName.Of(failure.StatusCode) };
        error.Message = message;
        return new RpcException(new Status(failure.StatusCode, message), new Metadata { { ApiErrors.Trailer, error.ToByteArray() } });
    }

    // Returns the encoded size of both copies of a string, in thirds of a byte. Each UTF-8 byte costs 4 thirds in base64 and 3 thirds in
    // grpc-message. It costs 6 more if grpc-message percent-encodes it.
    private static int EncodedSizeInThirds(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return (7 * bytes.Length) + (6 * bytes.Count(static value => value is < 0x20 or > 0x7e or (byte)'%'));
    }
}
