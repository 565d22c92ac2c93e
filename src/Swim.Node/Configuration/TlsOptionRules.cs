using Swim.Client.Security;

namespace Swim.Node.Configuration;

/// <summary>
/// Determines the effective TLS mode from the options and the data directory, and validates the TLS options before the node starts.
/// </summary>
internal static class TlsOptionRules
{
    public const string MissingKeysMessage = "--tls needs the keys of the cluster that this node belongs to; new ones would found another. "
        + "Give --join TOKEN ('swim token join' on a member prints one), or the same --keys-file on every node.";

    /// <summary>Returns a message for each error that can be detected without contacting another node.</summary>
    public static IEnumerable<string> Validate(NodeOptions options)
    {
        if (options.CallsPerSecond is < 1 or > 1_000_000)
            yield return $"--calls-per-second {options.CallsPerSecond} is out of range: give 1 to 1000000.";
        if (options.Audit is "") yield return "--audit is empty: name a file, or off.";
        if (options.Join is not null && options.Tls == TlsMode.Off) yield return "--join needs TLS: leave out --tls off, or use --seeds.";
        if (OpenAccessCheck.FindError(options) is { } open) yield return open;
        if (ClusterKeys.Exist(options)) yield break;
        if (options.Join is null && options.HasTls && options.Seeds.Count > 0) yield return MissingKeysMessage;
        if (options.Join is { } token && ClusterToken.FindError(ClusterToken.Clean(token), ClusterToken.JoinPrefix) is { } error)
            yield return $"--join {error}";
    }

    /// <summary>Returns the effective TLS mode, or null if nothing specifies one. Keys imply TLS, wherever they come from.</summary>
    public static TlsMode? ModeOf(NodeOptions options) =>
        options.Tls ?? (options.Join is not null || ClusterKeys.Exist(options) ? TlsMode.On : null);
}
