using System.ComponentModel;
using System.Text;
using Swim.Node.Platform;

namespace Swim.Node.Workers;

/// <summary>
/// Explains why a program couldn't be found or started, with advice such as fixing its permissions, its interpreter or its line endings.
/// </summary>
internal static class ProgramDiagnostics
{
    private const int ENOENT = 2, E2BIG = 7, ENOEXEC = 8, EACCES = 13;
    private const int ERROR_FILENAME_EXCED_RANGE = 206;
    private const int FirstLineBytesMax = 256;
    private const string ByteOrderMark = "\uFEFF";

    /// <summary>Returns true if the start failed because the arguments and the environment were too long.</summary>
    public static bool AreArgumentsTooLong(Win32Exception exception) =>
        exception.NativeErrorCode == (OperatingSystem.IsWindows() ? ERROR_FILENAME_EXCED_RANGE : E2BIG);

    /// <summary>Explains why no program was found for <paramref name="name"/>, the first element of <c>argv</c>.</summary>
    public static string ExplainNotFound(string name, string directory, string path)
    {
        if (ProgramSearch.FindBatchFile(name, directory, path) is { } batch)
            return $"'{batch}' is a batch file, which only a shell runs: name that in 'argv', as in [cmd, /c, {name}].";
        var file = Path.GetFullPath(name.Length == 0 ? "." : name, directory);
        if (OperatingSystem.IsWindows() && ProgramSearch.IsPath(name) && File.Exists(file))
            return $"'{name}' does not end in .exe or .com: name its interpreter in 'argv', as in [python, {name}].";
        if (ProgramSearch.IsPath(name) && File.Exists(file))
            return $"'{name}' has no execute permission on this node: run 'chmod +x {file}' there, or name its interpreter in 'argv', as in [sh, {name}].";
        if (ProgramSearch.IsPath(name) && Directory.Exists(file)) return $"'{name}' is a directory on this node: name the program in it.";
        return name.Contains(' ', StringComparison.Ordinal)
            ? $"there is no program '{name}' on this node: 'argv' must list the program and each argument separately, not a shell command line."
            : $"there is no program '{name}' on this node: install it, or correct 'argv'.";
    }

    /// <summary>Explains why the operating system couldn't start <paramref name="file"/>.</summary>
    public static string ExplainNotStarted(string file, Win32Exception exception) => exception.NativeErrorCode switch
    {
        _ when AreArgumentsTooLong(exception) =>
            "'argv' and 'env' are together larger than the system allows. Pass large data in 'stdin', or write it to a file.",
        // Windows has different error codes, and doesn't support '#!' lines.
        var code when OperatingSystem.IsWindows() => DescribeSystemError(file, code),
        _ when FindLineEndingProblem(file) is { } text => text,
        ENOEXEC when FirstLine(file).StartsWith(ByteOrderMark, StringComparison.Ordinal) =>
            $"'{file}' starts with a byte order mark, which hides its '#!' line. Save it as UTF-8 without one.",
        ENOEXEC => $"'{file}' is neither a program for this machine nor a script with a '#!' line. Start it with a line such as '#!/bin/sh', or put the interpreter into 'argv'.",
        ENOENT or EACCES when InterpreterOf(file) is { Length: > 0 } interpreter && !ProgramSearch.IsExecutable(interpreter) =>
            $"'{file}' needs the interpreter '{interpreter}', which is not on this node. Install it, or correct the first line.",
        EACCES => $"this node may not execute '{file}': check the permissions of the file and of its folders, and that its file system is not mounted with 'noexec'.",
        var code => DescribeSystemError(file, code),
    };

    /// <summary>Returns an explanation if a file is a script with Windows line endings. Otherwise, returns null.</summary>
    public static string? FindLineEndingProblem(string file) =>
        FirstLine(file) is var line && line.TrimStart(ByteOrderMark[0]).StartsWith("#!", StringComparison.Ordinal) && line.EndsWith('\r')
        ? $"the first line of '{file}' has a Windows line ending, so its interpreter is not found. Save the file with LF line endings (sed -i 's/\\r$//' {file})."
        : null;

    private static string DescribeSystemError(string file, int code) => SystemError.Describe($"'{file}' could not be started", code);

    private static string InterpreterOf(string file) =>
        FirstLine(file) is var line && line.StartsWith("#!", StringComparison.Ordinal) ? line[2..].Trim().Split(' ', '\t')[0] : "";

    private static string FirstLine(string file)
    {
        try
        {
            // Skip pipes and devices, which have no length, because reading them could block.
            if (new FileInfo(file) is not { Exists: true, Length: > 0 }) return "";
            using var stream = File.OpenRead(file);
            var bytes = new byte[FirstLineBytesMax];
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return Encoding.UTF8.GetString(bytes, 0, length).Split('\n')[0];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
