using Swim.Node.Platform;

namespace Swim.Cli;

/// <summary>Why a file cannot be read or written, in our words: those of .NET repeat the path and say little else.</summary>
internal static class FileFault
{
    /// <summary>True for what opening, reading or writing a file may throw.</summary>
    public static bool Covers(Exception fault) => fault is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException;

    /// <summary>A half sentence to stand behind the path and a colon.</summary>
    public static string Describe(string path, Exception fault) => fault switch
    {
        _ when Directory.Exists(path) => "it is a directory: name a file",
        FileNotFoundException => "there is no such file",
        DirectoryNotFoundException => "its directory does not exist",
        UnauthorizedAccessException => "permission denied",
        PathTooLongException => "the name is too long",
        // What the operating system says: no space left on device, input/output error.
        IOException { HResult: > 0 and < 4096 } => System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(fault.HResult),
        IOException when HostPlatform.Current.IsDiskFull(fault) => "the disk is full",
        IOException => "the disk reports an error, or another program is using the file",
        _ => "this is not a file name",
    };
}
