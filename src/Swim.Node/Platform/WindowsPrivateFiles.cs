using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Swim.Node.Platform;

/// <summary>
/// Creates private files and directories on Windows. Their access control list names only the user of this process, and inherits nothing.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsPrivateFiles
{
    public static FileStream OpenFile(string path, FileMode mode)
    {
        var security = new FileSecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(new FileSystemAccessRule(User(), FileSystemRights.FullControl, AccessControlType.Allow));
        var appends = mode == FileMode.Append;
        var file = new FileInfo(path).Create(
            appends ? FileMode.OpenOrCreate : mode, FileSystemRights.Write | FileSystemRights.ReadAttributes | FileSystemRights.Synchronize,
            FileShare.ReadWrite, bufferSize: 1, FileOptions.None, security);
        if (appends) file.Seek(0, SeekOrigin.End);
        return file;
    }

    /// <summary>Creates a directory. Files that are created in it later inherit its access control list.</summary>
    public static void CreateDirectory(string path)
    {
        const InheritanceFlags All = InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit;
        var security = new DirectorySecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(
            new FileSystemAccessRule(User(), FileSystemRights.FullControl, All, PropagationFlags.None, AccessControlType.Allow));
        new DirectoryInfo(path).Create(security);
    }

    private static SecurityIdentifier User()
    {
        using var identity = WindowsIdentity.GetCurrent();
        return identity.User!;
    }
}
