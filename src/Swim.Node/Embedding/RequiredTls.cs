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
        var hasConfiguredKeys = options.KeysFile is not null || options.Keys is not null || options.Join is not null;
        var isInCluster = options.Seeds.Count > 0 || options.Discovery is not null || options.InitialMembers > 1;
        if (options.Tls is null && !hasConfiguredKeys && !isInCluster)
            return options with { Tls = TlsMode.On, Audit = options.Audit ?? NodeOptions.NoAudit };

        // Without configured keys, instances that find each other through discovery would each generate a different key.
        if (TlsOptionRules.ModeOf(options) != TlsMode.On || (options.Discovery is not null && !hasConfiguredKeys))
        {
            errors.Add(
                $"{pools.Owner} requires TLS, because anyone who can submit a job could otherwise call any method of your application. "
                + "Set Swim:Node:Tls to On, and give all instances the same Swim:Node:KeysFile or Swim:Node:Keys.");
        }

        return options;
    }
}
