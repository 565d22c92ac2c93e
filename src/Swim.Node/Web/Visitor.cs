using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Client.Enqueueing;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Api.Local;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.Node.Web.Actions;

namespace Swim.Node.Web;

/// <summary>
/// The user of the dashboard, with gRPC clients that call the API with that user's permissions. The dashboard accesses the cluster only
/// through these clients.
/// </summary>
/// <param name="Invoker">Makes the calls, and rejects those that the user isn't allowed to make.</param>
/// <param name="Name">The user's name, or an empty string if no login is required.</param>
/// <param name="Grants">The user's permissions. Here they only determine which buttons are shown; the invoker enforces them.</param>
/// <param name="NowMs">Returns the cluster's time, which is virtual in tests.</param>
/// <param name="Stopping">A token that is cancelled when the server stops.</param>
internal sealed record Visitor(CallInvoker Invoker, string Name, Grants Grants, Func<long> NowMs, CancellationToken Stopping)
{
    /// <summary>True if the user logged in through the login form.</summary>
    public bool CanLogOut { get; init; }

    /// <summary>True if the server allows no changes, regardless of the user's grants.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>The client for workflows. Sensitive values are masked in its responses.</summary>
    public V1.Workflows.WorkflowsClient Workflows => field ??= new(Invoker.Intercept(SensitiveHeader.AskForMasking));

    public V1.Cluster.ClusterClient Cluster => field ??= new(Invoker);

    public V1.Workers.WorkersClient Workers => field ??= new(Invoker);

    public V1.Schedules.SchedulesClient Schedules => field ??= new(Invoker);

    public V1.Namespaces.NamespacesClient Namespaces => field ??= new(Invoker);

    /// <summary>Creates the visitor for a request to a node in this process. The request has already been authenticated.</summary>
    public static Visitor Of(HttpContext http, IApiNode node, bool isInApplication)
    {
        var call = node.Gate is null ? http.Features.Get<ApiCall>() : http.Features.GetRequiredFeature<ApiCall>();
        var invoker = new LocalInvoker(node, http.RequestAborted) { Visitor = call, IsInApplication = isInApplication };
        return new Visitor(invoker, call?.Name ?? "", call?.Grants ?? Grants.All, () => node.NowMs, node.Stopping);
    }

    /// <summary>Returns true if the user may call the API method with this name.</summary>
    public bool CanCall(string method) =>
        ApiMethods.Named(method).Rule is var rule && rule.IsAllowedBy(Grants) && (!IsReadOnly || rule.Role <= Role.Read);

    /// <summary>Returns true if the user may perform the action. Of the actions that send a signal, some users may only approve.</summary>
    public bool CanUse(PageAction action) =>
        CanCall(action.Method) && (action != PageAction.Signal || Grants.Actions.HasFlag(ActionGrants.Signal));
}
