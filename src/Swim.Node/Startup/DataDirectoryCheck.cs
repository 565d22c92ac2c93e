using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Platform;

namespace Swim.Node.Startup;

/// <summary>
/// Keeps jobs out of places that lose them: memory, a container's writable layer and network shares. A new data directory there is
/// rejected. An existing one opens, because its jobs must still run, and the node reports the problem.
/// </summary>
internal static class DataDirectoryCheck
{
    /// <summary>Returns the type of the file system that a directory is or would be on. Only tests replace it.</summary>
    public static Func<string, string> KindOf { get; set; } = FileSystems.ExpectedKindOf;

    /// <summary>Returns the options with their <see cref="NodeOptions.StorageProblem"/>. Call this before anything is written.</summary>
    /// <exception cref="DiskException">The directory is new, and its file system is unsafe.</exception>
    public static NodeOptions Apply(NodeOptions options)
    {
        var problem = options.AllowUnsafeStorage ? null : ProblemOf(KindOf(options.DataDirectory), options.Ephemeral);
        if (problem is null || StoredNode.ExistsIn(options.DataDirectory))
            return options with { StorageProblem = problem is null ? null : $"The data directory {problem}" };
        throw new DiskException($"The new data directory '{Path.GetFullPath(options.DataDirectory)}' {problem}");
    }

    /// <summary>Returns the end of a sentence that says why a file system is unsafe and what to do, or null if it is safe.</summary>
    public static string? ProblemOf(string kind, bool isEphemeral) => kind switch
    {
        _ when FileSystems.IsShared(kind) =>
            $"is on a network or shared file system ({kind}), whose locks and syncs may not hold, so jobs can be lost. "
            + "Put --data on a local disk, or set --allow-unsafe-storage to accept the risk.",
        _ when FileSystems.IsTransient(kind) && !isEphemeral =>
            $"is in memory or in a container without a volume ({kind}), so its jobs end with the container or at a reboot. "
            + "Put --data on a persistent disk or volume, run several nodes with --ephemeral, or set --allow-unsafe-storage to accept "
            + "the risk.",
        _ => null,
    };
}
