using Microsoft.AspNetCore.Http;
using Swim.Node.Api;
using Swim.Node.Api.Local;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Web;

namespace Swim.Node.Embedding;

/// <summary>Serves the endpoints of <c>MapSwim</c> from the application's own node.</summary>
internal sealed class LocalMappedApi(IApplicationNode node) : IMappedApi
{
    public IApiTarget TargetOf(HttpContext http) => new LocalTarget(node.Api);

    public async Task<Visitor> VisitorOfAsync(HttpContext http) =>
        Visitor.Of(http, await node.Api.ConfigureAwait(false), isInApplication: true);

    public async Task ServeAsync(HttpContext http, ApplicationUser user, MethodRule rule, RequestDelegate handle)
    {
        var api = await node.Api.WaitAsync(http.RequestAborted).ConfigureAwait(false);
        var call = new ApiCall(http, rule)
        {
            Name = user.Name,
            Grants = user.Rights,
            IsUserOfApplication = true,
            Reserved = api.Options.ReservedPools,
        };
        call.Denied = user.Check(rule);
        await api.Recorder.ServeAsync(call, handle).ConfigureAwait(false);
    }
}
