namespace Swim.Node.Configuration;

/// <summary>Explains the node settings that no longer exist, so that configuration that still has one isn't silently ignored.</summary>
internal static class RemovedSettings
{
    private static readonly (string Key, string Variable, string Advice)[] All =
    [
        ("RequireLocalDisk", "SWIM_REQUIRE_LOCAL_DISK",
            "a node requires a local disk by default. Remove it. To use another, set --allow-unsafe-storage."),
        ("StrictLookups", "SWIM_STRICT_LOOKUPS", "a lookup now fails if an unreachable instance may have the job. Remove it."),
        ("DemoteUnreachable", "SWIM_DEMOTE_UNREACHABLE", "the work of a member that can't be called always moves. Remove it."),
    ];

    /// <summary>Returns an error message for each environment variable that names a removed setting.</summary>
    public static IEnumerable<string> FindVariables(Func<string, string?> environment) =>
        All.Where(setting => SettingText.Variable(environment, setting.Variable) is not null)
            .Select(static setting => Describe(setting.Variable, setting.Advice));

    /// <summary>Returns an error message if the configuration key at this path names a removed setting, or else null.</summary>
    public static string? FindKey(string key, string path) =>
        All.Where(setting => setting.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Select(setting => Describe(path, setting.Advice))
            .FirstOrDefault();

    private static string Describe(string source, string advice) => $"{source} is no longer a setting, because {advice}";
}
