using System.Security;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Node.Disk;
using Swim.Node.Platform;

namespace Swim.Cli.Contexts;

/// <summary>
/// Reads and writes the file that stores a user's contexts, which are named lists of node addresses. The file is <c>swim/contexts.json</c>
/// under XDG_CONFIG_HOME, or else under <c>~/.config</c> (XDG Base Directory Specification). Unknown fields are preserved. If two commands
/// write at the same time, one change is lost, but the file stays valid.
/// </summary>
/// <param name="Path">The path of the file, which may not exist yet.</param>
public sealed record ContextFile(string Path)
{
    private const int BytesMax = 1024 * 1024;
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Returns the file's location according to the environment variables, or null if they don't specify a directory.</summary>
    public static ContextFile? Locate(Func<string, string?> environment)
    {
        // The specification requires relative paths to be ignored.
        if (environment("XDG_CONFIG_HOME") is { } configHome && System.IO.Path.IsPathRooted(configHome)) return InDirectory(configHome);
        var variable = OperatingSystem.IsWindows() && !System.IO.Path.IsPathFullyQualified(environment("HOME") ?? "")
            ? "USERPROFILE"
            : "HOME";
        return environment(variable) is { } home && System.IO.Path.IsPathRooted(home)
            ? InDirectory(System.IO.Path.Combine(home, ".config"))
            : null;
    }

    /// <summary>Reads the contexts. The result is empty if the file doesn't exist.</summary>
    /// <exception cref="BadInputException">The file can't be read or is malformed.</exception>
    public ContextSet Read()
    {
        try
        {
            if (!File.Exists(Path)) return new ContextSet(new JsonObject());
            if (new FileInfo(Path).Length > BytesMax)
                throw new BadInputException($"{Path} has more than {BytesMax} bytes; it is not a contexts file.");
            return JsonNode.Parse(File.ReadAllText(Path)) is JsonObject root
                ? new ContextSet(root)
                : throw Malformed("it is not a JSON object");
        }
        catch (JsonException exception)
        {
            throw Malformed($"line {exception.LineNumber + 1}, column {exception.BytePositionInLine + 1}");
        }
        // ContextSet throws this for invalid content. JsonObject throws it for a duplicate field, when the object is first accessed.
        catch (ArgumentException exception)
        {
            throw Malformed(exception.ParamName is null ? exception.Message : "a field appears twice");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SecurityException)
        {
            throw new BadInputException($"{Path} cannot be read: {FileErrors.Describe(Path, exception)}");
        }
    }

    /// <summary>Replaces the file atomically. If the path is a symbolic link, the link's target is replaced.</summary>
    /// <exception cref="BadInputException">The file can't be written.</exception>
    public void Write(ContextSet contexts)
    {
        try
        {
            var path = new FileInfo(Path) is { LinkTarget: not null } link
                ? link.ResolveLinkTarget(returnFinalTarget: true)!.FullName
                : Path;
            var folder = System.IO.Path.GetDirectoryName(path)!;
            Directory.CreateDirectory(folder);
            var temporaryPath = System.IO.Path.Combine(folder, $".{System.IO.Path.GetRandomFileName()}");
            try
            {
                // The file is created with private permissions, because it may contain tokens.
                PrivateFile.Open(temporaryPath, FileMode.CreateNew).Dispose();
                File.WriteAllText(temporaryPath, contexts.Root.ToJsonString(Indented) + "\n");
                HostPlatform.Current.Rename(temporaryPath, path);
            }
            finally
            {
                // Removes a partial file after a failure such as a full disk.
                File.Delete(temporaryPath);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SecurityException)
        {
            throw new BadInputException($"{Path} cannot be written: {FileErrors.Describe(Path, exception)}");
        }
    }

    private static ContextFile InDirectory(string folder) => new(System.IO.Path.Combine(folder, "swim", "contexts.json"));

    private BadInputException Malformed(string reason) => new($"{Path} is not a valid contexts file ({reason}). Correct or remove it.");
}
