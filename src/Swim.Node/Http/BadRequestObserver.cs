using System.Buffers;
using System.Diagnostics;
using System.Text;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Swim.Node.Http;

/// <summary>
/// Adds a problem details body to the responses with which Kestrel rejects a malformed request line or malformed headers. Such requests
/// never reach any middleware. Kestrel raises a diagnostic event for each one before it starts the response, and this class handles that
/// event.
/// </summary>
internal sealed class BadRequestObserver : IObserver<KeyValuePair<string, object?>>
{
    private const string BadRequestEvent = "Microsoft.AspNetCore.Server.Kestrel.BadRequest";

    /// <summary>Subscribes to a web server's diagnostic events for the lifetime of <paramref name="source"/>.</summary>
    public static void AddTo(DiagnosticListener source) =>
        source.Subscribe(new BadRequestObserver(), static name => name == BadRequestEvent);

    public void OnNext(KeyValuePair<string, object?> diagnostic)
    {
        // An HTTP/2 connection is shared with other calls, so raw bytes must not be written to it.
        if (diagnostic.Value is not IFeatureCollection features || features.Get<IHttp2StreamIdFeature>() is not null) return;
        if (features.Get<IHttpResponseFeature>() is not { HasStarted: false } response) return;
        if (features.Get<IHttpResponseBodyFeature>() is not { } responseBody
            || features.Get<IConnectionTransportFeature>() is not { } connection)
            return;
        var body = Encoding.UTF8.GetBytes(HttpFailures.OfStatus(response.StatusCode).Text() + "\n");
        response.Headers.ContentType = Problem.ContentType;
        response.Headers.ContentLength = body.Length;
        response.Headers.Connection = "close";
        // The response has no usable body stream before a request has been parsed. So the headers are sent first, and the body is written
        // directly to the connection, which then closes.
        if (!responseBody.StartAsync().IsCompletedSuccessfully) return;
        connection.Transport.Output.Write(body);
        _ = connection.Transport.Output.FlushAsync().AsTask();
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }
}
