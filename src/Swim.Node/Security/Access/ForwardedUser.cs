using Microsoft.AspNetCore.Http;
using Swim.Client.Security;
using Swim.Core.Primitives;

namespace Swim.Node.Security.Access;

/// <summary>Reads the headers with which an application that has no node forwards the calls of its users.</summary>
internal static class ForwardedUser
{
    public static bool IsIn(HttpRequest request) =>
        request.Headers.ContainsKey(ForwardedCall.UserHeader) || request.Headers.ContainsKey(ForwardedCall.RightsHeader);

    public static ReservedPools? ReservedPoolsOf(HttpRequest request) =>
        ForwardedCall.DecodePools(request.Headers[ForwardedCall.ReservedHeader].ToString());

    /// <summary>Adds the user's name to a call, and reduces the call's grants to the user's rights.</summary>
    public static void ApplyTo(ApiCall call)
    {
        // An unauthenticated caller must not be able to put a name of its choice into the audit trail.
        if (call.Grants.Role == Role.None) return;
        var headers = call.Http.Request.Headers;
        if (ForwardedCall.DecodeUser(headers[ForwardedCall.UserHeader].ToString()) is { Length: > 0 } user)
        {
            // The token's name comes first, because only that name is authenticated.
            call.Name = call.Name.Length > 0 ? $"{call.Name} (for {user})" : user;
            call.ForwardedName = user;
        }

        if (!headers.TryGetValue(ForwardedCall.RightsHeader, out var header)) return;
        var rights = ApplicationUser.ParseRights(Uri.UnescapeDataString(header.ToString()), out _) ?? Grants.None;
        var shared = call.Grants.Intersect(rights);
        call.IsUserOfApplication = shared.ToString() != call.Grants.ToString() || shared.MayReveal != call.Grants.MayReveal;
        call.Grants = shared;
    }
}
