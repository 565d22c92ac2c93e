namespace Swim.Node.Configuration;

/// <summary>
/// Rejects a <c>--secrets</c> source that would expose the cluster's keys or the node's tokens. Anyone who can submit a workflow can read
/// every secret in that source, and the cluster key would make that user an administrator.
/// </summary>
internal static class SecretsCheck
{
    private static readonly string[] TokenVariables = ["env:SWIM_JOIN", "env:SWIM__NODE__JOIN", "env:SWIM_TOKEN"];
    private static readonly string[] KeyVariables = ["env:SWIM_KEYS", "env:SWIM__NODE__KEYS__"];

    public static IEnumerable<string> Validate(NodeOptions options)
    {
        if (options.Secrets is not { Length: > 0 } source || TlsOptionRules.ModeOf(options) is null or TlsMode.Off) yield break;
        if (source.Contains(':', StringComparison.Ordinal) && TokenVariables.Any(name => name.StartsWith(source, StringComparison.Ordinal)))
            yield return $"--secrets {source} would give workflows the node's tokens: use another prefix, such as env:SECRET_.";
        else if (ClusterKeys.AreFromConfiguration(options) && CoversKeyVariable(source))
            yield return $"--secrets {source} would give workflows the cluster's keys: use another prefix, such as env:SECRET_.";
        if (new[] { options.KeysFile, new SecurityFiles(options.DataDirectory).Keys }.Any(file => IsInDirectory(source, file)))
            yield return $"--secrets '{source}' holds the cluster's keys or the data directory, so workflows could read them: use another.";
    }

    // An application's configuration ignores the case of variable names.
    private static bool CoversKeyVariable(string source) => source.Contains(':', StringComparison.Ordinal)
        && KeyVariables.Any(name => name.StartsWith(source, StringComparison.OrdinalIgnoreCase));

    private static bool IsInDirectory(string directory, string? file) =>
        !string.IsNullOrEmpty(file) && Path.GetRelativePath(directory, file).Split(Path.DirectorySeparatorChar) is [not "..", ..];
}
