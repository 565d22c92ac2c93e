namespace Swim.Node.Platform;

/// <summary>Where programs are found, and which variables they cannot do without.</summary>
internal static class ProgramSearch
{
    // Windows would hand a batch file to its shell, which reads the arguments as commands.
    private static readonly string[] WindowsEndings = [".exe", ".com"];

    /// <summary>Whether two names are of one variable.</summary>
    public static StringComparer VariableNames { get; } = OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    /// <summary>Those that every program gets. Without the first, none can open a socket on Windows.</summary>
    public static IReadOnlyList<string> SystemVariables { get; } =
        OperatingSystem.IsWindows() ? ["SystemRoot", "SystemDrive", "windir", "ComSpec", "PATHEXT", "TEMP", "TMP"] : [];

    /// <summary>Those that say who the user is and where programs keep their files.</summary>
    public static IReadOnlyList<string> UserVariables { get; } = OperatingSystem.IsWindows()
        ? ["HOME", "USERNAME", "USERPROFILE", "HOMEDRIVE", "HOMEPATH", "APPDATA", "LOCALAPPDATA", "ProgramData", "ProgramFiles"]
        : ["HOME", "USER", "LOGNAME", "SHELL"];

    /// <summary>True where the name says in which folder the file is.</summary>
    public static bool IsPath(string name) => name.AsSpan().ContainsAny('/', Path.DirectorySeparatorChar);

    /// <summary>
    /// The program of that name: in the folders of <paramref name="path"/>, or seen from <paramref name="directory"/> if it
    /// <see cref="IsPath"/>. Process.Start would look beside our own executable and in the current directory first.
    /// </summary>
    public static string? Find(string name, string directory, string path) =>
        PlacesOf(name, directory, path).SelectMany(WithEndings).FirstOrDefault(IsProgram);

    /// <summary>On Windows, the batch file of that name; else null.</summary>
    public static string? FindBatchFile(string name, string directory, string path) => OperatingSystem.IsWindows()
        ? PlacesOf(name, directory, path).SelectMany(static file => new[] { file, file + ".cmd", file + ".bat" })
            .FirstOrDefault(static file => Path.GetExtension(file).ToUpperInvariant() is ".CMD" or ".BAT" && File.Exists(file))
        : null;

    /// <summary>True for a file that somebody may execute.</summary>
    public static bool IsProgram(string file)
    {
        const UnixFileMode Execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!File.Exists(file)) return false;
        return OperatingSystem.IsWindows()
            ? WindowsEndings.Contains(Path.GetExtension(file), StringComparer.OrdinalIgnoreCase)
            : (File.GetUnixFileMode(file) & Execute) != 0;
    }

    private static IEnumerable<string> PlacesOf(string name, string directory, string path) => IsPath(name)
        ? [Path.GetFullPath(name, directory)]
        : path.Split(Path.PathSeparator).Where(Path.IsPathFullyQualified).Select(folder => Path.Combine(folder, name));

    private static IEnumerable<string> WithEndings(string file) =>
        OperatingSystem.IsWindows() ? [file, .. WindowsEndings.Select(ending => file + ending)] : [file];
}
