namespace Swim.Node.Platform;

/// <summary>The files and sockets that this process has open.</summary>
internal static class OpenFiles
{
    public const string Folder = "/proc/self/fd";

    /// <summary>Null where the system does not tell.</summary>
    public static long? Count() =>
        OperatingSystem.IsLinux() && Directory.Exists(Folder) ? Directory.EnumerateFileSystemEntries(Folder).LongCount() : null;
}
