namespace Swim.Node.Platform;

/// <summary>Counts the files and sockets that this process has open, for the metrics.</summary>
internal static class OpenFiles
{
    public const string Folder = "/proc/self/fd";

    /// <summary>Returns the count, or null if the operating system doesn't provide it.</summary>
    public static long? Count() =>
        OperatingSystem.IsLinux() && Directory.Exists(Folder) ? Directory.EnumerateFileSystemEntries(Folder).LongCount() : null;
}
