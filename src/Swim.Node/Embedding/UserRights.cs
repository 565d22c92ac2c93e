using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Security.Access;

namespace Swim.Node.Embedding;

/// <summary>
/// Determines the name and the rights of the user of a request to <c>MapSwim</c>, after the application's own authorization has admitted
/// the request. The instance is also in the metadata of its endpoints.
/// </summary>
internal sealed partial class UserRights
{
    // Enqueueing runs any handler with any arguments, so a policy alone never allows it. Nor does it reveal sensitive values.
    private static readonly Grants OfOperators = Grants.Of("admin no-enqueue").ForPerson(), OfReaders = Grants.Of("read");
    private static readonly Grants OfAnyone = Grants.Of("admin reveal");

    // OpenID Connect leaves Identity.Name null by default. The framework's handlers may rename the standard claims.
    private static readonly string[] NameClaims =
    [
        "name", ClaimTypes.Name, "preferred_username", "email", ClaimTypes.Email, ClaimTypes.Upn, "sub", ClaimTypes.NameIdentifier,
        "client_id",
    ];

    /// <summary>The application's callback that returns a user's rights, or null if its policies decide.</summary>
    public Func<ClaimsPrincipal, string?>? Callback { get; init; }

    /// <summary>
    /// The name of the policy for changes, or null. It isn't put into the endpoints' metadata, where <c>AllowAnonymous</c> would turn it
    /// off.
    /// </summary>
    public string? ChangePolicy { get; init; }

    /// <exception cref="InvalidOperationException">The application has no policy of that name.</exception>
    public static async Task<AuthorizationPolicy> PolicyAsync(IAuthorizationPolicyProvider policies, string name) =>
        await policies.GetPolicyAsync(name).ConfigureAwait(false) ?? throw new InvalidOperationException(
            $"MapSwim names the policy '{name}' for changes, but the application has no such policy. Correct the name, or add the policy.");

    public static bool IsAuthenticated(ClaimsPrincipal user) => user.Identities.Any(static identity => identity.IsAuthenticated);

    public async Task<ApplicationUser> UserOfAsync(HttpContext http, Endpoint endpoint)
    {
        // The policy for changes is evaluated before the name is read, because its authentication schemes can replace the user.
        var rights = this switch
        {
            { Callback: { } callback } => Invoke(callback, http),
            { ChangePolicy: { } policy } => await SatisfiesAsync(http, policy).ConfigureAwait(false) ? OfOperators : OfReaders,
            _ => AccessCheck.AllowsAnonymous(endpoint) ? OfAnyone : OfOperators,
        };
        return new ApplicationUser(NameOf(http.User), rights);
    }

    private static string NameOf(ClaimsPrincipal user)
    {
        var identities = user.Identities.Where(static identity => identity.IsAuthenticated).ToList();
        var names = user.Identities.Select(static identity => identity.Name)
            .Concat(NameClaims.SelectMany(claim => identities.Select(identity => identity.FindFirst(claim)?.Value)))
            .Concat(identities.Select(static identity => $"unnamed user ({identity.AuthenticationType})"));
        return names.Select(static name => ForwardedCall.Shorten(name ?? "").Trim()).FirstOrDefault(static name => name != "", "anonymous");
    }

    private static Grants Invoke(Func<ClaimsPrincipal, string?> callback, HttpContext http)
    {
        try
        {
            var text = callback(http.User);
            if (string.IsNullOrWhiteSpace(text)) return Grants.None;
            return ApplicationUser.ParseRights(text, out var error)
                ?? throw new FormatException($"The rights '{text}' are invalid: {error}");
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var logger = http.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger("Swim.Node");
            RightsUnknown(logger, NameOf(http.User), failure.Message, failure);
            return Grants.None;
        }
    }

    private static async Task<bool> SatisfiesAsync(HttpContext http, string name)
    {
        var policy = await PolicyAsync(http.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>(), name).ConfigureAwait(false);
        var (evaluator, user) = (http.RequestServices.GetRequiredService<IPolicyEvaluator>(), http.User);
        var authentication = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        var result = await evaluator.AuthorizeAsync(policy, authentication, http, http).ConfigureAwait(false);
        // A policy with its own authentication schemes replaces the user, even if none of those schemes recognizes the visitor.
        if (!result.Succeeded) http.User = user;
        return result.Succeeded;
    }

    /// <summary>
    /// The callback that returns <see href="docs/operations/dashboard.md#give-users-different-rights">a user's rights</see> threw an
    /// exception, or returned invalid rights. Correct the callback.
    /// </summary>
    [LoggerMessage(1402, LogLevel.Error, "MapSwim has rejected {User}, because the callback for the user's rights failed: {Reason}")]
    private static partial void RightsUnknown(ILogger logger, string user, string reason, Exception exception);
}
