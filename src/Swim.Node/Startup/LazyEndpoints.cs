using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace Swim.Node.Startup;

/// <summary>
/// An endpoint source that maps its endpoints only when the first request arrives, which speeds up startup. An application calls its own
/// node without a socket, so the ports of a single instance may never get a request.
/// </summary>
internal sealed class LazyEndpoints(IEndpointRouteBuilder web, Action<IEndpointRouteBuilder> map) : EndpointDataSource
{
    private readonly Lazy<Endpoint[]> _endpoints = new(() =>
    {
        var routes = new Routes(web);
        map(routes);
        return [.. routes.DataSources.SelectMany(static source => source.Endpoints)];
    });

    public override IReadOnlyList<Endpoint> Endpoints => _endpoints.Value;

    public override IChangeToken GetChangeToken() => NullChangeToken.Singleton;

    private sealed class Routes(IEndpointRouteBuilder web) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => web.ServiceProvider;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => web.CreateApplicationBuilder();
    }
}
