using System.Reflection;

namespace Swim.Cli;

/// <summary>Provides the version of the <c>swim</c> executable.</summary>
public static class BuildInfo
{
    /// <summary>The version number, followed by the commit hash if the build recorded one.</summary>
    public static string Version =>
        typeof(BuildInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";

    /// <summary>Returns the line that <c>swim --version</c> prints.</summary>
    public static string Describe() => $"swim {Version}";
}
