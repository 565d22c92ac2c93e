using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Swim.Client;

namespace Swim.Cluster.Tests;

/// <summary>
/// A gRPC proxy that drops the first response of one method. The node handles that request, and the connection stays healthy, so
/// keep-alive pings notice nothing.
/// </summary>
internal sealed class DroppingProxy : IAsyncDisposable
{
    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly WebApplication _app;
    private readonly ServerAddress _node;
    private readonly string _method;
    private int _calls;

    private DroppingProxy(ServerAddress node, string method)
    {
        (_node, _method) = (node, method);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(
            static kestrel => kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.Run(ForwardAsync);
    }

    public ServerAddress Address => new("127.0.0.1", new Uri(_app.Urls.Single()).Port);

    public bool HasDropped => Volatile.Read(ref _calls) > 0;

    public static async Task<DroppingProxy> StartAsync(ServerAddress node, string method)
    {
        var proxy = new DroppingProxy(node, method);
        await proxy._app.StartAsync();
        return proxy;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        var (path, aborted) = (context.Request.Path.Value!, context.RequestAborted);
        var isDropped = path.EndsWith($"/{_method}", StringComparison.Ordinal) && Interlocked.Increment(ref _calls) == 1;
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{_node}{path}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new StreamContent(context.Request.Body) { Headers = { ContentType = new("application/grpc") } },
        };
        using var response = await _http.SendAsync(request, aborted);
        if (isDropped) await Task.Delay(Timeout.Infinite, aborted);

        context.Response.ContentType = "application/grpc";
        foreach (var (name, values) in response.Headers) context.Response.Headers[name] = values.ToArray();
        await response.Content.CopyToAsync(context.Response.Body, aborted);
        foreach (var (name, values) in response.TrailingHeaders) context.Response.AppendTrailer(name, values.ToArray());
    }
}
