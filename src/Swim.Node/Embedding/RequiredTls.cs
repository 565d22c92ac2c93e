using Swim.Client.Security;
using Swim.Node.Configuration;

namespace Swim.Node.Embedding;

/// <summary>
/// Makes sure that a node with <see cref="ReservedPools"/> authenticates its callers. The arguments of a job in such a pool choose the
/// method that runs, so only the application itself may submit one.
/// </summary>
internal static class RequiredTls
{
    /// <summary>
    /// Turns TLS on for a single instance. In a cluster, that would disconnect the node from its peers, so this method adds an error
    /// instead.
    /// </summary>
    public static NodeOptions Apply(NodeOptions options, ReservedPools pools, List<string> errors)
    {
        options = options with { ReservedPools = pools };
        if (IsSingleInstance(options)) return options with { Tls = TlsMode.On, HasPrivateKey = true };

        // Without configured keys, instances that find each other through discovery would each generate a different key.
        if (TlsOptionRules.ModeOf(options) != TlsMode.On || (options.Discovery is not null && !HasConfiguredKeys(options)))
        {
            errors.Add(
                $"{pools.Owner} requires TLS, because anyone who can submit a job could otherwise call any method of your application. "
                + "Set Swim:Node:Tls to On, and give all instances the same Swim:Node:KeysFile or Swim:Node:Keys.");
        }

        return options;
    }

    /// <summary>Returns whether the application has configured neither TLS nor other members.</summary>
    public static bool IsSingleInstance(NodeOptions options) =>
        options is { Tls: null, Seeds.Count: 0, Discovery: null, InitialMembers: not > 1 } && !HasConfiguredKeys(options);

    private static bool HasConfiguredKeys(NodeOptions options) => options is not { KeysFile: null, Keys: null, Join: null };
}
