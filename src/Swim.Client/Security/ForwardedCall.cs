namespace Swim.Client.Security;

/// <summary>
/// Defines the headers with which an application forwards a call from a user of <c>MapSwim</c> to its cluster. They can only annotate or
/// restrict a call, so a node accepts them from every token.
/// </summary>
internal static class ForwardedCall
{
    /// <summary>The header with the user's name, percent-encoded.</summary>
    public const string UserHeader = "swim-user";

    /// <summary>The header with the user's rights, percent-encoded. The call may do only what both they and its token allow.</summary>
    public const string RightsHeader = "swim-rights";

    /// <summary>
    /// The first segment of the path of a call that relies on the node to enforce <see cref="RightsHeader"/>. A 0.7.0 node would ignore the
    /// header, but it doesn't serve this path.
    /// </summary>
    public const string RestrictedPath = "swim.v1.Restricted";

    /// <summary>The header with the pools that the call must not submit work for, whatever its token allows.</summary>
    public const string ReservedHeader = "swim-reserved-pools";

    /// <summary>
    /// The authorization scheme of a call with <see cref="ReservedHeader"/>. A node that would ignore the header doesn't know this scheme
    /// either, and so rejects the call.
    /// </summary>
    public const string RestrictedScheme = "Swim-Restricted";

    private const int UserLengthMax = 128;

    public static string EncodeUser(string name) => Uri.EscapeDataString(Shorten(name));

    public static string DecodeUser(string header) => Shorten(Uri.UnescapeDataString(header));

    public static string Encode(ReservedPools pools) => $"{pools.Name} {pools.Owner}";

    public static ReservedPools? DecodePools(string header) => header.Split(' ', 2) is [{ Length: > 0 } name, .. var owner]
        ? new ReservedPools(name, owner.FirstOrDefault("the application"))
        : null;

    /// <summary>Makes a user's name fit to be recorded, by limiting its length and removing control characters.</summary>
    public static string Shorten(string name) =>
        string.Concat(name.EnumerateRunes().Where(static rune => !System.Text.Rune.IsControl(rune)).Take(UserLengthMax));
}
