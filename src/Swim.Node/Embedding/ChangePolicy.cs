using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.Node.Web;
using Swim.Node.Web.Actions;

namespace Swim.Node.Embedding;

/// <summary>
/// Enforces the authorization policy that users of <c>MapSwim</c> must satisfy to change anything. The policy is evaluated here instead of
/// through endpoint metadata, because <c>AllowAnonymous</c> would turn off a policy in the metadata.
/// </summary>
internal sealed class ChangePolicy(string name)
{
    // The largest form that is read to describe a rejected action. It is enough for a bulk action. A user with read-only access must not be
    // able to make the node parse a large document.
    private const int DescribedBytesMax = 128 << 10;

    /// <exception cref="InvalidOperationException">The application has no policy of that name.</exception>
    public async Task<bool> AllowsAsync(HttpContext http)
    {
        var services = http.RequestServices;
        var policy = await services.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(name).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"MapSwim names the policy '{name}' for changes, and there is no such policy.");
        var (evaluator, user) = (services.GetRequiredService<IPolicyEvaluator>(), http.User);
        var authentication = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        var result = await evaluator.AuthorizeAsync(policy, authentication, http, http).ConfigureAwait(false);
        // A policy with its own authentication schemes replaces the user, even if none of those schemes recognizes the visitor.
        if (!result.Succeeded) http.User = user;
        return result.Succeeded;
    }

    /// <summary>Wraps a request handler so that it rejects users who don't satisfy the policy.</summary>
    public RequestDelegate Guard(RequestDelegate handle) => async http =>
    {
        if (!await AllowsAsync(http).ConfigureAwait(false))
        {
            if (http.Features.Get<ApiCall>() is { Rule.IsAudited: false } call) await DescribeActionAsync(call).ConfigureAwait(false);
            throw new HttpRefusal(StatusCodes.Status403Forbidden, "PERMISSION_DENIED", $"Changes need the policy '{name}'.");
        }

        await handle(http).ConfigureAwait(false);
    };

    // All dashboard actions share one route, so only the form can tell the audit trail what was attempted.
    private static async Task DescribeActionAsync(ApiCall call)
    {
        call.RequireNamespace(RequestText.OrDefault(PageAddress.Of(call.Http.Request.Query)["namespace"]));
        if (call.Http.Request.ContentLength is not <= DescribedBytesMax) return;
        try
        {
            var form = await PostedForm.ReadAsync(call.Http).ConfigureAwait(false);
            call.Subject = string.Join(' ', form.Targets.Select(static target => target.ToString()).Prepend(form["action"]));
        }
        catch (Exception failure) when (failure is HttpRefusal or IOException or OperationCanceledException)
        {
            // The request is still rejected and recorded, without a subject.
        }
    }
}
