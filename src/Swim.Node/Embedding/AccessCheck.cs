using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Node.Embedding;

/// <summary>
/// Verifies that an application has said who may use the endpoints of <c>MapSwim</c>. A login alone doesn't say that, because the
/// application's customers can log in too.
/// </summary>
internal static class AccessCheck
{
    private const string NamePolicy = "app.MapSwim().RequireAuthorization(policy => policy.RequireRole(\"operators\"));";

    private const string NameRights =
        "app.MapSwim(\"/swim\", user => user.IsInRole(\"operators\") ? \"admin no-enqueue\" : null).RequireAuthorization();";

    /// <exception cref="InvalidOperationException">The endpoint would admit users that the application hasn't named.</exception>
    public static async Task VerifyAsync(IServiceProvider services, Endpoint endpoint, UserRights rights)
    {
        var policies = services.GetService<IAuthorizationPolicyProvider>();
        if (rights.ChangePolicy is { } name
            && OnlyRequiresLogin((await UserRights.PolicyAsync(policies!, name).ConfigureAwait(false)).Requirements))
        {
            throw new InvalidOperationException($"The policy '{name}' only requires a login, so MapSwim would let every user who can log "
                + "in change every job. Add a requirement to the policy, such as RequireRole(\"operators\").");
        }

        if (AllowsAnonymous(endpoint))
        {
            if (endpoint.Metadata.Last(static item => item is IAllowAnonymous or IAuthorizeData or AuthorizationPolicy) is IAllowAnonymous)
                return;
            throw new InvalidOperationException("ASP.NET Core ignores the RequireAuthorization of MapSwim, because the same endpoints or "
                + "their route group also call AllowAnonymous. Remove one of the two calls.");
        }

        var requirements = await RequirementsOfAsync(endpoint, policies).ConfigureAwait(false);
        if (requirements.Count == 0)
        {
            throw new InvalidOperationException("MapSwim would let anybody read and change every job. Name who may, as in: "
                + $"{(rights.Callback is null ? NamePolicy : NameRights)} To need no login, call AllowAnonymous() instead.");
        }

        if (rights.Callback is null && OnlyRequiresLogin(requirements))
        {
            throw new InvalidOperationException("The authorization policy of MapSwim only requires a login, so every user who can log in "
                + $"could see every job. Name who may, as in: {NamePolicy} To give users different rights, write: {NameRights}");
        }
    }

    public static bool AllowsAnonymous(Endpoint endpoint) => endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null;

    private static bool OnlyRequiresLogin(IEnumerable<IAuthorizationRequirement> requirements) =>
        requirements.All(static requirement => requirement is DenyAnonymousAuthorizationRequirement);

    // Combines the requirements as the authorization middleware does, including those of the fallback policy.
    private static async Task<List<IAuthorizationRequirement>> RequirementsOfAsync(
        Endpoint endpoint, IAuthorizationPolicyProvider? policies)
    {
        if (policies is null) return [];
        var metadata = endpoint.Metadata;
        var policy = await AuthorizationPolicy.CombineAsync(
            policies, metadata.GetOrderedMetadata<IAuthorizeData>(), metadata.GetOrderedMetadata<AuthorizationPolicy>())
            .ConfigureAwait(false);
        var attached = metadata.GetOrderedMetadata<IAuthorizationRequirementData>().SelectMany(static data => data.GetRequirements());
        return [.. policy?.Requirements ?? [], .. attached];
    }
}
