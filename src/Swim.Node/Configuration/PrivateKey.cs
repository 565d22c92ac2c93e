using System.Security.Cryptography;
using Swim.Node.Disk;
using Swim.Node.Encryption;
using Swim.Node.Platform;

namespace Swim.Node.Configuration;

/// <summary>
/// Manages the key that a single instance generates to close its ports. A comment marks its keys file, because nobody chose that key: once
/// the node is configured differently, it must behave as if it had never had one.
/// </summary>
internal static class PrivateKey
{
    private const string Mark = "Generated for a single instance. Swim sets this key aside when the node no longer uses it.";

    /// <summary>Returns true if the keys file of a data directory holds a private key.</summary>
    public static bool IsIn(SecurityFiles files) => KeysFile.StartsWithComment(files.Keys, Mark);

    /// <summary>
    /// Returns true if the data directory holds a private key that these options don't use. The key becomes the cluster's key instead if
    /// other members have joined with it, if <c>KeysFile</c> names it, or if the node would otherwise have to generate one.
    /// </summary>
    public static bool IsUnused(NodeOptions options)
    {
        var files = new SecurityFiles(options.DataDirectory);
        if (options.HasPrivateKey || !IsIn(files) || StoredNode.KnowsOthers(options.DataDirectory)) return false;
        return options.KeysFile is { } file
            ? !IsSameFile(file, files.Keys)
            : options is not { HasTls: true, Keys: null, Join: null, Seeds.Count: 0 };
    }

    /// <summary>
    /// Creates, restores, sets aside or adopts the private key, and returns the options to start with. The caller must hold the directory's
    /// lock.
    /// </summary>
    public static NodeOptions Update(NodeOptions options, SecurityFiles files)
    {
        if (options.HasPrivateKey) return Provide(options, files);
        if (IsUnused(options)) File.Move(files.Keys, files.UnusedKey, overwrite: true);
        else if (IsIn(files)) KeysFile.Write(files.Keys, KeysFile.Read(files.Keys));
        return options;
    }

    public static EncryptionKey NewKey() => new(RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes));

    private static NodeOptions Provide(NodeOptions options, SecurityFiles files)
    {
        // Where other users could read a keys file, as on a Windows drive in WSL, the key stays in memory. Only the application can call.
        if ((!File.Exists(files.Keys) || IsIn(files)) && !KeysFile.CanBeProtected(files.Keys))
        {
            File.Delete(files.Keys);
            return options with { Keys = Convert.ToBase64String(NewKey().Secret), KeysFile = null };
        }

        if (File.Exists(files.Keys)) return options;
        // The tokens that were signed with an earlier key become valid again.
        if (File.Exists(files.UnusedKey)) File.Move(files.UnusedKey, files.Keys);
        else KeysFile.Write(files.Keys, KeyRing.Of(NewKey()), Mark);
        return options;
    }

    private static bool IsSameFile(string path, string fullPath) => File.Exists(path)
        && (Path.GetFullPath(path) == fullPath || (FileIdentity.Of(path) is { } identity && identity == FileIdentity.Of(fullPath)));
}
