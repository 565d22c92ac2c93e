using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Swim.Node.Platform;

/// <summary>
/// Inspects the file system under a node's data directory, to detect unsafe locations such as network shares, and files that were deleted
/// while they were open.
/// </summary>
internal static class FileSystems
{
    private const string Network = "network";
    private const int ChecksMax = 10;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the type of a directory's file system, such as <c>ext4</c>, or an empty string if it is unknown.</summary>
    public static string KindOf(string directory)
    {
        if (OperatingSystem.IsWindows() && Uri.TryCreate(directory, UriKind.Absolute, out var uri) && uri.IsUnc) return Network;
        try
        {
            var drive = new DriveInfo(directory);
            return OperatingSystem.IsWindows() && drive.DriveType == DriveType.Network ? Network : drive.DriveFormat;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return "";
        }
    }

    /// <summary>The type of the file system that a directory is on, or would be on once it is created.</summary>
    public static string ExpectedKindOf(string directory)
    {
        var path = Path.GetFullPath(directory);
        while (!Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent) path = parent;
        return KindOf(path);
    }

    /// <summary>Returns true for file systems in memory, and for the writable layer of a container.</summary>
    public static bool IsTransient(string kind) =>
        kind is "tmpfs" or "ramfs" or "overlay" or "overlayfs" or "fuse.fuse-overlayfs" or "aufs";

    /// <summary>
    /// Returns true for file systems that other machines may have mounted too. Any FUSE driver may be a client of remote storage.
    /// </summary>
    public static bool IsShared(string kind) => kind is Network or "nfs" or "nfs4" or "cifs" or "smb" or "smb2" or "smb3" or "smbfs"
        or "9p" or "v9fs" or "ceph" or "lustre" or "virtiofs" || (kind.StartsWith("fuse", StringComparison.Ordinal) && !IsTransient(kind));

    /// <summary>
    /// Returns true if an open file is no longer at its path. Only on Linux does this also detect that a new file has replaced it.
    /// </summary>
    public static bool HasVanished(SafeFileHandle file, string path)
    {
        // This runs after each sync, so the usual case must be quick.
        if (FileIdentity.Of(file) is { } open && open == FileIdentity.Of(path)) return false;
        if (StaysMissing(path)) return true;
        if (!OperatingSystem.IsLinux()) return false;
        var link = new FileInfo(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{file.DangerousGetHandle()}"));
        return link.LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == true;
    }

    /// <summary>
    /// Returns true if all the files are missing for a whole second. A symbolic link may be missing briefly while a deployment replaces it.
    /// </summary>
    public static bool StaysMissing(params string[] paths)
    {
        for (var check = 0; check < ChecksMax; check++)
        {
            if (!paths.All(IsMissing)) return false;
            Thread.Sleep(CheckInterval);
        }

        return true;
    }

    // File.Exists isn't used, because it also returns false after a transient error, such as from a share that is reconnecting.
    private static bool IsMissing(string path)
    {
        try
        {
            _ = File.GetAttributes(path);
            return false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception is FileNotFoundException or DirectoryNotFoundException;
        }
    }
}
