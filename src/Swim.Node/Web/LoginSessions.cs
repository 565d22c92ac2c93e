using Swim.Client.Security;
using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Node.Serving;

namespace Swim.Node.Web;

/// <summary>
/// Begins and ends the sessions of the dashboard's login. A session is a short-lived copy of a token with an ID of its own, and ends when
/// that ID is revoked.
/// </summary>
internal static class LoginSessions
{
    /// <summary>
    /// Revocations are permanent and their number is limited. These limits keep one user from using up everyone's logouts, and logouts
    /// from using up the space for revoking tokens.
    /// </summary>
    public const int LogoutsPerTokenMax = 1_000, RevocationsMax = RevokedTokenCache.Max / 2;

    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    // A session's ID shares these bits with its token's ID, so a token's logouts can be counted without storing anything else.
    private const ulong TokenBits = 0xFFFF_FFFF_0000_0000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15), PollPeriod = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Creates an unsigned session. It keeps the token's ID and signing key, so revoking the token or removing the key ends it too.
    /// </summary>
    public static ClusterToken Begin(ClusterToken token, DateTimeOffset now) => token with
    {
        Prefix = ClusterToken.SessionPrefix,
        Session = (token.Id & TokenBits) | (ClusterToken.NewId() & ~TokenBits),
        Expires = new[] { token.Expires, now + Lifetime }.Min(),
        Addresses = "",
    };

    /// <summary>Ends a session on all nodes. Returns null on success, or else the reason why the session may still be valid.</summary>
    public static async Task<string?> EndAsync(NodeParts node, ulong session)
    {
        if (FindExceededLimit(node.State.RevokedTokens, session) is { } limit) return limit;
        // This doesn't use the request's token, because the session must end even if the user closes the tab right away.
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            var reply = await node.SendAsync(new RevokeTokenCommand(session), timeout.Token).ConfigureAwait(false);
            if (reply is not TokenRevoked revoked) return (reply as Refused)?.Message ?? "This node is busy or stopping.";
            // Another node may have stored the revocation first.
            while (!node.State.RevokedTokens.Contains(session)) await Task.Delay(PollPeriod, timeout.Token).ConfigureAwait(false);
            return revoked.Acked >= AckLevel.K ? null : "Only one node has stored the logout. The others apply it when they are reachable.";
        }
        catch (OperationCanceledException)
        {
            return "The cluster didn't confirm the logout in time.";
        }
    }

    public static string? FindExceededLimit(IReadOnlySet<ulong> revoked, ulong session) =>
        revoked.Count >= RevocationsMax ? "The cluster's list of revocations has no more space for logouts."
        : revoked.Count(id => (id & TokenBits) == (session & TokenBits)) >= LogoutsPerTokenMax
            ? $"A token can log out {LogoutsPerTokenMax} times, so you need a new one."
        : null;
}
