using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Api.Local;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Web;

/// <summary>Who asks for a page, and the API as that person may call it. A page knows the cluster in no other way.</summary>
/// <param name="Invoker">Refuses what the visitor may not do.</param>
/// <param name="Name">Empty where nobody has to log in.</param>
/// <param name="Grants">Only decide which buttons are shown.</param>
/// <param name="NowMs">The cluster's time, which is virtual in a test.</param>
/// <param name="Ending">Cancelled when the server stops.</param>
internal sealed record Visitor(CallInvoker Invoker, string Name, Grants Grants, Func<long> NowMs, CancellationToken Ending)
{
    /// <summary>True where the visitor came through the login form.</summary>
    public bool CanLogOut { get; init; }

    /// <summary>True where the server changes nothing, whatever the grants.</summary>
    public bool OnlyReads { get; init; }

    public V1.Workflows.WorkflowsClient Workflows => field ??= new(Invoker);

    public V1.Cluster.ClusterClient Cluster => field ??= new(Invoker);

    public V1.Workers.WorkersClient Workers => field ??= new(Invoker);

    public V1.Schedules.SchedulesClient Schedules => field ??= new(Invoker);

    public V1.Namespaces.NamespacesClient Namespaces => field ??= new(Invoker);

    /// <summary>The caller of a request to a node in this process. With TLS the request has passed the gate.</summary>
    public static Visitor Of(HttpContext http, IApiNode node, bool isInApplication)
    {
        var call = node.Gate is null ? null : http.Features.GetRequiredFeature<ApiCall>();
        var invoker = new LocalInvoker(node, http.RequestAborted) { Visitor = call, IsInApplication = isInApplication };
        var name = call?.Name ?? http.User.Identity?.Name ?? "";
        return new Visitor(invoker, name, call?.Grants ?? Grants.All, () => node.NowMs, node.Stopping);
    }

    /// <summary>True where the role is enough for the method of that name.</summary>
    public bool May(string method) => ApiMethods.RoleOf(method) is var role && Grants.Role >= role && (!OnlyReads || role <= Role.Read);
}
