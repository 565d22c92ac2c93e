using System.Net;

namespace Swim.Node.Configuration;

/// <summary>Detects when other machines can use a node without authentication, which the operator must choose explicitly.</summary>
internal static class OpenAccessCheck
{
    public static bool IsOpen(NodeOptions options) =>
        !options.NoPorts && options.Tls != TlsMode.On && IPAddress.TryParse(options.Bind, out var bind) && !IPAddress.IsLoopback(bind);

    /// <summary>Returns an error message if the node would be open although nothing says so. Otherwise, returns null.</summary>
    public static string? FindError(NodeOptions options) => IsOpen(options) && TlsOptionRules.ModeOf(options) is null
        ? $"--bind {options.Bind} would give full access to anyone who can reach this node. To require TLS and tokens, give every node "
            + "the same --keys-file, or set --tls to on for the first node and use --join for the others. To leave the node open, as its "
            + "cluster may be now, set --tls to off."
        : null;

    /// <summary>Returns the warning for the node's status, or an empty string if there is none.</summary>
    public static string WarningFor(NodeOptions options) => IsOpen(options) && options.Tls == TlsMode.Offer
        ? $"OPEN: whoever reaches {options.Bind} may do everything. --tls offer protects nobody: go on to --tls on."
        : "";
}
