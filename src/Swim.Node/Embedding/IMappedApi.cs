using Microsoft.AspNetCore.Http;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Web;

namespace Swim.Node.Embedding;

/// <summary>Connects the endpoints of <c>MapSwim</c> to the application's own node, or to a separate cluster.</summary>
internal interface IMappedApi
{
    /// <summary>Returns what performs the calls of a request to the HTTP API.</summary>
    IApiTarget TargetOf(HttpContext http);

    /// <summary>Returns the user of a request to the dashboard.</summary>
    Task<Visitor> VisitorOfAsync(HttpContext http);

    /// <summary>Serves a request with the rights of its user.</summary>
    Task ServeAsync(HttpContext http, ApplicationUser user, MethodRule rule, RequestDelegate handle);
}
