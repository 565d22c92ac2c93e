using Swim.Node.Encryption;

namespace Swim.Node.Configuration;

/// <summary>
/// Reads the cluster keys from a file or from configuration. The file takes precedence, because a startup script may create it from a
/// variable that has the same name as the setting.
/// </summary>
internal static class ClusterKeys
{
    public static bool Exist(NodeOptions options) => options.Keys is not null || HasFile(options);

    public static bool AreFromConfiguration(NodeOptions options) => options.Keys is not null && !HasFile(options);

    /// <summary>Returns a message for each error in the configured keys.</summary>
    public static IEnumerable<string> Validate(NodeOptions options)
    {
        var errors = new List<string>();
        if (options.KeysFile is { } file) KeysFile.TryRead(file, errors);
        else if (AreFromConfiguration(options)) KeysFile.TryParseList("--keys", options.Keys!, errors);
        return options.KeysFile is null ? errors : errors.Select(static error => $"--keys-file {error}");
    }

    /// <summary>Returns null if the node has no keys. The options must be valid, and name the keys file if there is one.</summary>
    public static KeyRing? Read(NodeOptions options) => options switch
    {
        { KeysFile: { } file } => KeysFile.Read(file),
        { Keys: { } keys } => KeysFile.ParseList("--keys", keys),
        _ => null,
    };

    private static bool HasFile(NodeOptions options) =>
        options.KeysFile is not null || (File.Exists(new SecurityFiles(options.DataDirectory).Keys) && !PrivateKey.IsUnused(options));
}
