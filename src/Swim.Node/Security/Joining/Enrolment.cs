using System.Security.Cryptography;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Transport.Sealing;

namespace Swim.Node.Security.Joining;

/// <summary>Gets a node its keys before it starts: from its files, from a member, or new ones for a new cluster.</summary>
internal static class Enrolment
{
    public const string ShutOut = "This node was removed from its cluster, and with --tls on it is not let in again. "
        + "To add the machine anew, start it with an empty data directory.";

    private const string WouldFound = "--tls needs the keys of the cluster that this node belongs to; new ones would found another. "
        + "Give --join TOKEN ('swim token join' on a member prints one), or the same --keys-file on every node.";

    private static readonly NodeOptions Defaults = new();

    /// <summary>What can be told from the options alone.</summary>
    public static IEnumerable<string> FaultsIn(NodeOptions options)
    {
        if (options.CallsPerSecond is < 1 or > 1_000_000)
            yield return $"--calls-per-second {options.CallsPerSecond} is out of range: give 1 to 1000000.";
        if (options.Audit is "") yield return "--audit is empty: name a file, or off.";
        if (options.Audit is not (null or NodeOptions.NoAudit) && ModeOf(options) is null or TlsMode.Off)
            yield return "--audit needs --tls on: without tokens nobody is known.";
        if (options.Join is not null && options.Tls == TlsMode.Off) yield return "--join needs TLS: leave out --tls off, or use --seeds.";
        if (options.KeysFile is not null || File.Exists(new SecurityFiles(options.DataDirectory).Keys)) yield break;
        if (options.Join is null && options.HasTls && options.Seeds.Count > 0) yield return WouldFound;
        if (options.Join is { } token && ClusterToken.FaultIn(ClusterToken.Clean(token), ClusterToken.Join) is { } fault)
            yield return $"--join {fault}";
    }

    /// <summary>A node that made or fetched its keys stays closed when the option is forgotten.</summary>
    public static TlsMode? ModeOf(NodeOptions options) => options.Tls
        ?? (options.Join is not null || (options.KeysFile is null && File.Exists(new SecurityFiles(options.DataDirectory).Keys))
            ? TlsMode.On : null);

    /// <summary>The options with mode, keys file, and what joining has told.</summary>
    /// <exception cref="IOException">With the reason why the node cannot start.</exception>
    public static async Task<NodeOptions> CompleteAsync(NodeOptions options, CancellationToken cancel)
    {
        var files = new SecurityFiles(options.DataDirectory);
        options = options with { Tls = ModeOf(options) };
        if (options.HasTls) await PrepareAsync(options, files, cancel).ConfigureAwait(false);
        options = options with { Join = null, KeysFile = options.KeysFile ?? (File.Exists(files.Keys) ? files.Keys : null) };
        return Contact.Read(files.Joined) is { } joined ? With(options, joined) : options;
    }

    private static async Task PrepareAsync(NodeOptions options, SecurityFiles files, CancellationToken cancel)
    {
        using var disk = LinuxDisk.OpenDirectory(options.DataDirectory);
        if (options.Tls == TlsMode.On && QuarantinedLog.IsMarkedRemoved(disk)) throw new IOException(ShutOut);
        if (options.KeysFile is not null || File.Exists(files.Keys)) return;
        if (options.Join is null && Identity.KnowsOthers(disk)) throw new IOException(WouldFound);
        var key = options.Join is null ? RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes)
            : await JoinAsync(options, files, cancel).ConfigureAwait(false);
        // Last: with this file a node counts as joined.
        KeysFile.Write(files.Keys, KeyRing.Of(new EncryptionKey(key)));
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

    // What the operator says counts first.
    private static NodeOptions With(NodeOptions options, Contact joined) => options with
    {
        Cluster = options.Cluster == Defaults.Cluster ? joined.Cluster : options.Cluster,
        Bind = options.IsBindGiven ? options.Bind : joined.Bind,
        Seeds = options.Seeds.Count > 0 || !ServerAddress.TryParseList(joined.Addresses, out var seeds, out _)
            ? options.Seeds : [.. seeds.Select(static seed => new HostPort(seed.Host, seed.Port))],
    };
}
