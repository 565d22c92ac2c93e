using Swim.Node.Platform;

namespace Swim.Cli;

/// <summary>Describes file I/O errors for users. The messages of .NET's exceptions repeat the path and say little else.</summary>
internal static class FileErrors
{
    /// <summary>Returns true for the exceptions that opening, reading or writing a file can throw.</summary>
    public static bool IsFileError(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException;

    /// <summary>Returns a lowercase phrase that is meant to follow the path and a colon.</summary>
    public static string Describe(string path, Exception exception) => exception switch
    {
        _ when Directory.Exists(path) => "it is a directory: name a file",
        FileNotFoundException => "there is no such file",
        DirectoryNotFoundException => "its directory does not exist",
        UnauthorizedAccessException => "permission denied",
        PathTooLongException => "the name is too long",
        // The HResult is an errno value, so use the operating system's text, such as "No space left on device".
        IOException { HResult: > 0 and < 4096 } => System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(exception.HResult),
        IOException when HostPlatform.Current.IsDiskFull(exception) => "the disk is full",
        IOException => "the disk reports an error, or another program is using the file",
        _ => "this is not a file name",
    };
}
