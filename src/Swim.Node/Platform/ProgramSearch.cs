namespace Swim.Node.Platform;

/// <summary>
/// Finds the executable file for a command, and lists the environment variables that child processes need on this operating system.
/// </summary>
internal static class ProgramSearch
{
    // Batch files are excluded, because Windows passes them to its shell, which would interpret the arguments as commands.
    private static readonly string[] WindowsExtensions = [".exe", ".com"];

    /// <summary>The comparer for the names of environment variables.</summary>
    public static StringComparer VariableNameComparer { get; } = OperatingSystem.IsWindows()
        ? StringComparer.OrdinalIgnoreCase
        : StringComparer.Ordinal;

    /// <summary>The variables that every program inherits. Without <c>SystemRoot</c>, a program can't open a socket on Windows.</summary>
    public static IReadOnlyList<string> SystemVariables { get; } =
        OperatingSystem.IsWindows() ? ["SystemRoot", "SystemDrive", "windir", "ComSpec", "PATHEXT", "TEMP", "TMP"] : [];

    /// <summary>The variables that identify the user and the directories in which programs keep their files.</summary>
    public static IReadOnlyList<string> UserVariables { get; } = OperatingSystem.IsWindows()
        ? ["HOME", "USERNAME", "USERPROFILE", "HOMEDRIVE", "HOMEPATH", "APPDATA", "LOCALAPPDATA", "ProgramData", "ProgramFiles"]
        : ["HOME", "USER", "LOGNAME", "SHELL"];

    /// <summary>Returns true if a name includes a directory.</summary>
    public static bool IsPath(string name) => name.AsSpan().ContainsAny('/', Path.DirectorySeparatorChar);

    /// <summary>
    /// Finds a program in the directories of <paramref name="path"/>, or relative to <paramref name="directory"/> if the name includes a
    /// directory. <c>Process.Start</c> isn't relied on, because it would first look next to this process's executable and in the current
    /// directory.
    /// </summary>
    public static string? Find(string name, string directory, string path) =>
        CandidatesOf(name, directory, path).SelectMany(WithExtensions).FirstOrDefault(IsExecutable);

    /// <summary>Returns the batch file with this name on Windows, or null if there is none.</summary>
    public static string? FindBatchFile(string name, string directory, string path) => OperatingSystem.IsWindows()
        ? CandidatesOf(name, directory, path).SelectMany(static file => new[] { file, file + ".cmd", file + ".bat" })
            .FirstOrDefault(static file => Path.GetExtension(file).ToUpperInvariant() is ".CMD" or ".BAT" && File.Exists(file))
        : null;

    /// <summary>Returns true if a file exists and is executable.</summary>
    public static bool IsExecutable(string file)
    {
        const UnixFileMode Execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!File.Exists(file)) return false;
        return OperatingSystem.IsWindows()
            ? WindowsExtensions.Contains(Path.GetExtension(file), StringComparer.OrdinalIgnoreCase)
            : (File.GetUnixFileMode(file) & Execute) != 0;
    }

    private static IEnumerable<string> CandidatesOf(string name, string directory, string path) => IsPath(name)
        ? [Path.GetFullPath(name, directory)]
        : path.Split(Path.PathSeparator).Where(Path.IsPathFullyQualified).Select(folder => Path.Combine(folder, name));

    private static IEnumerable<string> WithExtensions(string file) =>
        OperatingSystem.IsWindows() ? [file, .. WindowsExtensions.Select(extension => file + extension)] : [file];
}
