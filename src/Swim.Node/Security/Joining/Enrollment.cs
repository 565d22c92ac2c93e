using System.Security.Cryptography;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Encryption;
using Swim.Node.Hosting;

namespace Swim.Node.Security.Joining;

/// <summary>
/// Obtains the cluster keys for a node with TLS before the node starts. It uses the existing keys, fetches a key from a member with a join
/// token, or generates one for a new cluster.
/// </summary>
internal static class Enrollment
{
    public const string RemovedMessage = "This node was removed from its cluster, and with --tls on it is not let in again. "
        + "To add the machine anew, start it with an empty data directory.";

    private const string PlaintextClusterMessage =
        "This node has cluster keys, which turn TLS on, but it last ran without TLS, and the other members might no longer reach it. If "
        + "they already use TLS, set --tls to on. Otherwise, set --tls to off, or enable TLS by restarting every member with --tls set to "
        + "offer, and then to on.";

    private const string LostKeysMessage =
        "This node last ran with TLS, but now has no cluster keys, so it would serve its jobs to anyone. Give it its keys again with "
        + "--keys-file or --keys. To turn TLS off, set --tls to off.";

    private static readonly NodeOptions Defaults = new();

    /// <summary>Returns the options with the effective TLS mode, the keys file, and the settings that were learned by joining.</summary>
    /// <exception cref="IOException">The node can't start. The message says why.</exception>
    public static async Task<NodeOptions> CompleteAsync(NodeOptions options, bool isInApplication, CancellationToken cancel)
    {
        var files = new SecurityFiles(options.DataDirectory);
        var isTlsImplied = options is { Tls: null, Join: null };
        options = options with { Tls = TlsOptionRules.ModeOf(options) };
        if (options.HasTls || File.Exists(files.Keys) || File.Exists(files.RootCertificates))
            options = await PrepareFilesAsync(options, isTlsImplied, isInApplication, files, cancel).ConfigureAwait(false);
        options = ApplyFiles(options, files);
        // The saved address wasn't known when the options were validated.
        return (ClusterKeys.FindConflict(options) ?? OpenAccessCheck.FindError(options)) is { } error
            ? throw new IOException(error)
            : options;
    }

    /// <summary>
    /// Returns the options with the keys and settings that already exist, without changing any file. Returns null if the node can't call
    /// its cluster before it has used its join token.
    /// </summary>
    public static NodeOptions? Preview(NodeOptions options) => options.Join is not null && !ClusterKeys.Exist(options)
        ? null
        : ApplyFiles(options with { Tls = TlsOptionRules.ModeOf(options) }, new SecurityFiles(options.DataDirectory));

    private static NodeOptions ApplyFiles(NodeOptions options, SecurityFiles files)
    {
        options = options with { Join = null, KeysFile = options.KeysFile ?? (File.Exists(files.Keys) ? files.Keys : null) };
        return ClusterContact.Read(files.Joined) is { } joined ? ApplyJoinedContact(options, joined) : options;
    }

    private static async Task<NodeOptions> PrepareFilesAsync(
        NodeOptions options, bool isTlsImplied, bool isInApplication, SecurityFiles files, CancellationToken cancel)
    {
        using var disk = LinuxDisk.OpenDirectory(options.DataDirectory);
        if (File.Exists(files.Keys)) KeysFile.RepairMode(files.Keys);
        // A lone standalone node is as open as its command line says. Any other node gives up configured keys only by an explicit choice.
        var hasLostKeys = options is { Tls: null, NoPorts: false } && File.Exists(files.RootCertificates) && !PrivateKey.IsIn(files);
        if (hasLostKeys && (isInApplication || NodeIdentity.KnowsOthers(disk))) throw new IOException(LostKeysMessage);
        options = PrivateKey.Update(options, files);
        if (!options.HasTls)
        {
            File.Delete(files.RootCertificates);
            File.Delete(files.Contact);
            return options;
        }

        if (isTlsImplied && NodeIdentity.KnowsOthers(disk) && !File.Exists(files.RootCertificates) && !File.Exists(files.Joined))
            throw new IOException(PlaintextClusterMessage);
        if (options.Tls == TlsMode.On && QuarantinedLog.IsMarkedRemoved(disk)) throw new IOException(RemovedMessage);
        if (ClusterKeys.Exist(options)) return options;
        if (options.Join is null && NodeIdentity.KnowsOthers(disk)) throw new IOException(TlsOptionRules.MissingKeysMessage);
        var key = options.Join is null ? RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes)
            : await JoinAsync(options, files, cancel).ConfigureAwait(false);
        // The keys file is written last, because its existence means that the node has joined.
        KeysFile.Write(files.Keys, KeyRing.Of(new EncryptionKey(key)));
        return options;
    }

    private static async Task<byte[]> JoinAsync(NodeOptions options, SecurityFiles files, CancellationToken cancel)
    {
        var (key, contact) =
            await new JoinClient(ClusterToken.Clean(options.Join!)).FetchAsync(options.Seeds, cancel).ConfigureAwait(false);
        if (options.Cluster != Defaults.Cluster && options.Cluster != contact.Cluster)
            throw new IOException($"--join leads to the cluster '{contact.Cluster}', not to '{options.Cluster}': leave out --cluster.");
        PrivateFile.Replace(files.Joined, contact.ToJson());
        return key;
    }

    // Explicitly configured options take precedence over the saved values.
    private static NodeOptions ApplyJoinedContact(NodeOptions options, ClusterContact joined) => options with
    {
        Cluster = options.Cluster == Defaults.Cluster ? joined.Cluster : options.Cluster,
        Bind = options.IsBindSpecified ? options.Bind : joined.Bind,
        Seeds = options.Seeds.Count > 0 || !ServerAddress.TryParseList(joined.Addresses, out var seeds, out _)
            ? options.Seeds : [.. seeds.Select(static seed => new HostPort(seed.Host, seed.Port))],
    };
}
