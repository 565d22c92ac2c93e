using Swim.Node.Encryption;

namespace Swim.Node.Configuration;

/// <summary>
/// Reads the cluster keys from a file or from configuration. A node may have both if they agree, because a startup script may create the
/// file from a variable that has the same name as the setting.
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

    /// <summary>
    /// Returns an error message if the keys file would hide different configured keys, so that changing those would have no effect. The
    /// options must name the keys file if there is one.
    /// </summary>
    public static string? FindConflict(NodeOptions options) => options is { Keys: { } keys, KeysFile: { } file }
        && KeysFile.TryRead(file, []) is { } stored
        && !(KeysFile.TryParseList("--keys", keys, []) is { } given && given.Primary.Equals(stored.Primary)
            && given.Keys.ToHashSet().SetEquals(stored.Keys))
        ? $"--keys differs from the keys file '{file}'. Remove the setting to keep using the file, or remove the file to use the setting."
        : null;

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
