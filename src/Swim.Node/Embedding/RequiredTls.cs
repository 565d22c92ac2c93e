using System.Security.Cryptography;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Encryption;
using Swim.Node.Trust;

namespace Swim.Node.Embedding;

/// <summary>
/// Turns TLS on for an application's single instance, so that other users of the machine can't call it. A node with
/// <see cref="ReservedPools"/> must always authenticate its callers, because the arguments of a job in such a pool choose the method that
/// runs.
/// </summary>
internal static class RequiredTls
{
    /// <summary>
    /// Gives a single instance a <see cref="PrivateKey"/>. In a cluster, that would disconnect the node from its peers, so this method adds
    /// an error instead if the reserved pools need TLS.
    /// </summary>
    /// <param name="options">The configured options.</param>
    /// <param name="isAddressConfigured">True if the application has chosen a port or an address, and so expects to be called.</param>
    /// <param name="pools">The reserved pools, or null.</param>
    /// <param name="errors">The list that receives the errors.</param>
    public static NodeOptions Apply(NodeOptions options, bool isAddressConfigured, ReservedPools? pools, List<string> errors)
    {
        if (pools is null)
        {
            var needsKey = IsSingleInstance(options) && !isAddressConfigured && !options.NoPorts && !HasChosenKeys(options);
            if (!needsKey || !IsAlone(options)) return options;
            return CanCreateCertificates() ? options with { Tls = TlsMode.On, HasPrivateKey = true } : options with { NoPorts = true };
        }

        options = options with { ReservedPools = pools };
        // Such a node has a key of its own, so a caller that reaches another application on the usual port is rejected there.
        if (IsSingleInstance(options))
            return options with { Tls = TlsMode.On, HasPrivateKey = IsAlone(options), ArePortsOptional = !isAddressConfigured };

        // Without configured keys, instances that find each other through discovery would each generate a different key.
        if (TlsOptionRules.ModeOf(options) != TlsMode.On || (options.Discovery is not null && !HasConfiguredKeys(options)))
        {
            errors.Add(
                $"{pools.Owner} requires TLS, because anyone who can submit a job could otherwise call any method of your application. "
                + "Give all instances the same Swim:Node:KeysFile or Swim:Node:Keys, and omit Swim:Node:Tls or set it to On.");
        }

        return options;
    }

    /// <summary>
    /// Signs a token with the private key, for an application whose node hasn't started. A tool can then call the process that has the
    /// directory. If no key exists yet, no node accepts the token.
    /// </summary>
    public static string SignEarlyToken(NodeOptions options)
    {
        var key = KeysFile.TryRead(new SecurityFiles(options.DataDirectory).Keys, [])?.Primary ?? PrivateKey.NewKey();
        var token = new ClusterToken(ClusterToken.UserPrefix, ClusterToken.NewId(), DateTimeOffset.UtcNow + Authority.CertificateLifetime);
        return new Authority(key).Sign(token with { Name = "application", Grants = "admin" });
    }

    // On Windows and macOS, certificates depend on the system's key store, which a process may lack. Having no ports closes the node too.
    private static bool CanCreateCertificates()
    {
        if (OperatingSystem.IsLinux()) return true;
        try
        {
            new Authority(PrivateKey.NewKey()).Issue(new NodeId(1), [], DateTimeOffset.UtcNow).Dispose();
            return true;
        }
        catch (Exception failure) when (failure is CryptographicException or NotSupportedException)
        {
            return false;
        }
    }

    // An empty directory name fails validation later.
    private static bool IsSingleInstance(NodeOptions options) =>
        options is { Tls: null, Seeds.Count: 0, Discovery: null, InitialMembers: not > 1 } && !HasConfiguredKeys(options)
        && !string.IsNullOrWhiteSpace(options.DataDirectory);

    private static bool HasConfiguredKeys(NodeOptions options) => options is not { KeysFile: null, Keys: null, Join: null };

    private static bool HasChosenKeys(NodeOptions options) =>
        new SecurityFiles(options.DataDirectory) is var files && File.Exists(files.Keys) && !PrivateKey.IsIn(files);

    // Other members may have joined a node that is configured as a single instance.
    private static bool IsAlone(NodeOptions options) =>
        !StoredNode.KnowsOthers(options.DataDirectory) && !File.Exists(new SecurityFiles(options.DataDirectory).Joined);
}
