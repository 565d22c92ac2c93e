using System.Net;

namespace Swim.Node.Configuration;

/// <summary>
/// Detects when other machines can use a node without authentication, and provides the warnings that the operator sees in the log and in
/// the node's status.
/// </summary>
internal static class OpenAccessCheck
{
    public static bool IsOpen(NodeOptions options) =>
        !options.NoPorts && options.Tls != TlsMode.On && !IPAddress.IsLoopback(IPAddress.Parse(options.Bind));

    /// <summary>
    /// Returns advice on how to require authentication. Returns null if the node isn't open, or if the operator explicitly turned TLS off.
    /// </summary>
    public static string? AdviceFor(NodeOptions options) => !IsOpen(options) ? null : options.Tls switch
    {
        null => "Close it with --tls on (makes the keys on the first node) or --join TOKEN ('swim token join' on a member prints one), "
            + "or leave it open without this message with --tls off",
        TlsMode.Offer => "--tls offer protects nobody: go on to --tls on",
        _ => null,
    };

    /// <summary>Returns the warning for the node's status, or an empty string if there is no advice.</summary>
    public static string WarningFor(NodeOptions options) =>
        AdviceFor(options) is { } advice ? $"OPEN: whoever reaches {options.Bind} may do everything. {advice}." : "";
}
