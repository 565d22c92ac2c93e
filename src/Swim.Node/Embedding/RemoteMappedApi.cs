using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Api.Remote;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Web;

namespace Swim.Node.Embedding;

/// <summary>
/// Serves the endpoints of <c>MapSwim</c> in a worker or client, by calling its cluster. Users can do only what both their own rights and
/// the application's token allow.
/// </summary>
internal sealed class RemoteMappedApi(IServiceProvider services) : IMappedApi
{
    public IApiTarget TargetOf(HttpContext http) => CreateTarget(http);

    public Task<Visitor> VisitorOfAsync(HttpContext http)
    {
        var user = http.Features.GetRequiredFeature<ApplicationUser>();
        var token = Credential.Of(services.GetRequiredService<IOptions<SwimClientOptions>>().Value)?.Token;
        return Task.FromResult(new Visitor(
            CreateTarget(http).CreatePageInvoker(), user.Name, token is null ? user.Rights : user.Rights.Intersect(Grants.Of(token.Grants)),
            static () => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
    }

    public async Task ServeAsync(HttpContext http, ApplicationUser user, MethodRule rule, RequestDelegate handle)
    {
        if (services.GetService<NodeTurnedOff>() is { } off) throw new InvalidOperationException(off.Reason);
        http.Features.Set(user);
        if (user.Check(rule) is not { } denial)
        {
            await handle(http).ConfigureAwait(false);
            return;
        }

        if (rule.IsAudited) await AuditRejectionAsync(http, ApiMethods.Named(rule.Name)).ConfigureAwait(false);
        await denial.WriteAsync(http).ConfigureAwait(false);
    }

    // The audit trail is on the node, so the node gets the call without its content, and rejects it too.
    private async Task AuditRejectionAsync(HttpContext http, ApiMethod method)
    {
        using var timeout = new CancellationTokenSource(RemoteInvoker.PageTimeout);
        try
        {
            var empty = method.Descriptor.InputType.Parser.ParseFrom(ByteString.Empty);
            await CreateTarget(http).CallAsync(method, empty, new HttpCall(http, timeout.Token)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            // The user's request is rejected whether or not a node has recorded that.
        }
    }

    private RemoteTarget CreateTarget(HttpContext http) => new(
        services.GetRequiredService<SwimClient>(), http, http.Features.GetRequiredFeature<ApplicationUser>(),
        services.GetService<ReservedPools>());
}
