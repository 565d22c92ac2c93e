using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Swim.Node.Platform;
using Swim.Node.Startup;

namespace Swim.Cluster.Tests;

/// <summary>Lets the tests' nodes use the temporary folder on a machine that keeps it in memory or in a container's own layer.</summary>
internal static class TemporaryStorage
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "The test assembly is the application.")]
    internal static void Allow()
    {
        var folder = Path.GetTempPath();
        if (DataDirectoryCheck.ProblemOf(FileSystems.KindOf(folder), isEphemeral: false) is null) return;
        DataDirectoryCheck.KindOf = path => path.StartsWith(folder, StringComparison.Ordinal) ? "" : FileSystems.ExpectedKindOf(path);
        // For the nodes that run in child processes.
        Environment.SetEnvironmentVariable("SWIM_ALLOW_UNSAFE_STORAGE", "true");
    }
}
