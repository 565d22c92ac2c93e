using Swim.Core.State;
using Swim.Node.Disk;

namespace Swim.Node.Encryption;

/// <summary>
/// Reads and writes the file that holds a node's cluster keys. Each line has one key in Base64, with the primary key first. Empty lines and
/// lines that start with # are ignored. Only the file's owner and group may read it, and only its owner may write it.
/// </summary>
internal static class KeysFile
{
    private const int BytesMax = 64 * 1024;
    private const UnixFileMode ForbiddenModes = UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>
    /// Reads the file. If it can't be used, returns null and adds errors that say what to do. An error names a line, but never quotes it.
    /// </summary>
    public static KeyRing? TryRead(string path, ICollection<string> errors)
    {
        try
        {
            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ForbiddenModes) != 0)
                errors.Add(
                    $"'{path}' is accessible to other users. Run 'chmod 600' on it, and replace the keys if somebody may have read them.");
            else if (new FileInfo(path).Length > BytesMax)
                errors.Add($"'{path}' has more than {BytesMax} bytes. It can hold {KeyRing.KeysMax} keys, one per line.");
            else return Parse($"'{path}'", "line", File.ReadAllLines(path), errors);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            errors.Add($"'{path}' cannot be read: {failure.Message}");
        }

        return null;
    }

    /// <exception cref="IOException">The file can't be used. The message lists all errors.</exception>
    public static KeyRing Read(string path)
    {
        var errors = new List<string>();
        return TryRead(path, errors) ?? throw new IOException(string.Join(' ', errors));
    }

    /// <summary>Parses a setting that holds a list of keys, or the content of a keys file. The errors never quote a key.</summary>
    public static KeyRing? TryParseList(string setting, string text, ICollection<string> errors)
    {
        var entries = text.TrimStart('\uFEFF').Split(['\r', '\n'], StringSplitOptions.TrimEntries)
            .Where(static line => !line.StartsWith('#'))
            .SelectMany(static line => line.Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        return Parse(setting, "entry", [.. entries.Take(KeyRing.KeysMax + 1)], errors);
    }

    /// <exception cref="IOException">The list is invalid.</exception>
    public static KeyRing ParseList(string setting, string text)
    {
        var errors = new List<string>();
        return TryParseList(setting, text, errors) ?? throw new IOException(string.Join(' ', errors));
    }

    /// <summary>Returns false if a file at this path would be accessible to other users, because its file system ignores modes.</summary>
    public static bool CanBeProtected(string path)
    {
        if (OperatingSystem.IsWindows() || (File.Exists(path) && (File.GetUnixFileMode(path) & ForbiddenModes) == 0)) return true;
        var probe = path + ".new";
        PrivateFile.Open(probe, FileMode.Create).Dispose();
        var mode = File.GetUnixFileMode(probe);
        File.Delete(probe);
        return (mode & ForbiddenModes) == 0;
    }

    /// <summary>Removes the group's write permission, which Kubernetes adds to every file of a volume when <c>fsGroup</c> is set.</summary>
    public static void RepairMode(string path)
    {
        if (OperatingSystem.IsWindows()) return;
        try
        {
            var mode = File.GetUnixFileMode(path);
            if ((mode & ForbiddenModes) == UnixFileMode.GroupWrite) File.SetUnixFileMode(path, mode & ~UnixFileMode.GroupWrite);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Reading the file afterward reports the problem.
        }
    }

    /// <summary>
    /// Replaces the file atomically. Throws <see cref="IOException"/>, <see cref="DiskException"/> or
    /// <see cref="UnauthorizedAccessException"/> on failure.
    /// </summary>
    public static void Write(string path, KeyRing ring, string? comment = null)
    {
        // If the path is a symbolic link, as for a mounted secret, replace its target and keep the link.
        var target = new FileInfo(path) is { LinkTarget: not null } link ? link.ResolveLinkTarget(returnFinalTarget: true)!.FullName : path;
        var keys = string.Concat(ring.Keys.Select(static key => Convert.ToBase64String(key.Secret) + "\n"));
        PrivateFile.Replace(target, comment is null ? keys : $"# {comment}\n{keys}");
    }

    /// <summary>Returns true if the file can be read, and was written with this comment.</summary>
    public static bool StartsWithComment(string path, string comment)
    {
        try
        {
            return File.Exists(path) && File.ReadLines(path).FirstOrDefault() == $"# {comment}";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static KeyRing? Parse(string source, string unit, string[] lines, ICollection<string> errors)
    {
        KeyRing? ring = null;
        var errorsBefore = errors.Count;
        for (var number = 1; number <= lines.Length; number++)
        {
            var text = lines[number - 1].Trim();
            if (text.Length == 0 || text[0] == '#') continue;
            if (EncryptionKey.TryParse(text, out var error) is not { } key)
                errors.Add($"{source} {unit} {number} {error}: a key is {EncryptionKey.SecretBytes} random bytes in base64.");
            else if (ring is null) ring = KeyRing.Of(key);
            else if (DescribeProblem(ring.With(key, out ring), unit) is { } problem) errors.Add($"{source} {unit} {number} {problem}");
        }

        if (ring is null && errors.Count == errorsBefore)
            errors.Add($"{source} has no key. Write one per {unit}: {EncryptionKey.SecretBytes} random bytes in base64.");
        return errors.Count == errorsBefore ? ring : null;
    }

    private static string? DescribeProblem(KeyChange change, string unit) => change switch
    {
        KeyChange.Done => null,
        KeyChange.Unchanged => $"repeats a key. Delete the {unit}.",
        KeyChange.Full => $"is one key too many. A node can have {KeyRing.KeysMax} keys.",
        _ => "has a key that packets could not tell from another one. Generate a new key.",
    };
}
