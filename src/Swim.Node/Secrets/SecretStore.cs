using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Swim.Node.Platform;

namespace Swim.Node.Secrets;

/// <summary>
/// Resolves <c>$SECRET[name]</c> references on the node that runs a task. The secrets are either the files in a directory, or the
/// environment variables that have a prefix (<c>env:PREFIX</c>). They are read at each use, so a changed file takes effect without a
/// restart.
/// </summary>
internal sealed class SecretStore(string? source)
{
    // Error: SECRET_NOT_FOUND (workflow logic). The node doesn't have the [secret](docs/reference/documents.md#secrets).
    // Remedy: Provide it on every node that can run the task.
    public const string NotFound = "SECRET_NOT_FOUND";

    private const string NoFileReason = "the directory of --secrets has no such file";
    private const string EnvironmentSourcePrefix = "env:";
    private const int BytesMax = 64 * 1024;
    private const int FilesMax = 1_000;

    private string? Prefix =>
        source?.StartsWith(EnvironmentSourcePrefix, StringComparison.Ordinal) == true ? source[EnvironmentSourcePrefix.Length..] : null;

    public IEnumerable<string> ConfigurationErrors => Prefix switch
    {
        "" => ["--secrets env: needs a prefix, such as env:SECRET_. Without one, workflows could read every variable."],
        null when source is not null && !Directory.Exists(source) => [$"--secrets '{source}' is not a directory: give one, or env:PREFIX."],
        _ => [],
    };

    /// <summary>
    /// Replaces the secret placeholders in an attempt's arguments, and returns a mask for the values that were used. A missing secret is a
    /// retryable failure, because another node may have it.
    /// </summary>
    public (ReadOnlyMemory<byte> Arguments, SecretMask Mask, TaskFailure? Failure) Substitute(
        ReadOnlyMemory<byte> arguments, CallTerms? call)
    {
        if (call is not { SecretMark.Length: > 0 }) return (arguments, SecretMask.None, null);

        // Each placeholder has the form MARK[name], where MARK is the call's secret marker.
        var parts = Encoding.UTF8.GetString(arguments.Span).Split(call.SecretMark + "[");
        var (filled, values) = (new StringBuilder(parts[0]), new Dictionary<string, string>());
        foreach (var part in parts.Skip(1).Select(static part => part.Split(']', 2)))
        {
            var reason = "it makes the arguments too large";
            if (filled.Length > 2 * Core.Workflows.WorkflowLimits.ArgumentsBytesMax
                || (values.GetValueOrDefault(part[0]) ?? Find(call.Namespace, part[0], out reason)) is not { } value)
                return (default, SecretMask.None, new TaskFailure(
                    NotFound, $"This node cannot use the secret '{part[0]}': {reason}.", true));
            filled.Append(SecretMask.EscapeForJson(values[part[0]] = value)).Append(part[^1]);
        }

        return (Encoding.UTF8.GetBytes(filled.ToString()), new SecretMask(values.Values), null);
    }

    /// <summary>
    /// Returns a mask for all secrets. It is used for attempts that another node assigned to a worker, because their secrets aren't known
    /// here.
    /// </summary>
    public SecretMask CreateMaskForAll() =>
        new(ReadAll().OfType<string>().Where(static value => value.Length >= SecretMask.MinFragmentLength));

    private IEnumerable<string?> ReadAll()
    {
        if (Prefix is { } prefix)
            return Environment.GetEnvironmentVariables().Keys.Cast<string>()
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Select(Environment.GetEnvironmentVariable);
        var twoLevels = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        return Directory.Exists(source)
            ? Directory.EnumerateFiles(source, "*", twoLevels).Take(FilesMax).Select(file => Read(file, out _))
            : [];
    }

    private string? Find(string @namespace, string name, out string reason)
    {
        reason = "start it with --secrets";
        if (source is null || !IsValidName(name)) return null;
        if (Prefix is null) return FindFile(source, FolderOf(@namespace), name, out reason);
        var variable = Prefix + name.ToUpperInvariant().Replace('-', '_').Replace('.', '_');
        reason = $"the variable {variable} is not set";
        return Environment.GetEnvironmentVariable(variable) is [_, ..] value ? value : null;
    }

    /// <summary>Reads a secret from the namespace's folder, or else from the top-level directory that all namespaces share.</summary>
    private static string? FindFile(string directory, string folder, string name, out string reason)
    {
        var namespacePath = Path.Combine(directory, folder, name);
        if (HasExactName(directory, folder) && HasExactName(Path.Combine(directory, folder), name) && File.Exists(namespacePath))
            return Read(namespacePath, out reason);
        reason = NoFileReason;
        return HasExactName(directory, name) ? Read(Path.Combine(directory, name), out reason) : null;
    }

    // Compares the name case-sensitively. Otherwise, the namespace 'Shop' would read the secrets of 'shop' on Windows and macOS.
    private static bool HasExactName(string directory, string name)
    {
        try
        {
            return HostPlatform.Current.HasExactFileNames
                || Directory.EnumerateFileSystemEntries(directory).Any(entry => Path.GetFileName(entry) == name);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // Escapes the namespace, so that it maps to its own direct subfolder. It can't reach another namespace's folder, a hidden folder or the
    // parent.
    private static string FolderOf(string @namespace)
    {
        var folder = @namespace.Replace("%", "%25").Replace("/", "%2F").Replace("\\", "%5C");
        return folder.StartsWith('.') ? $"%2E{folder[1..]}" : folder;
    }

    private static bool IsValidName(string name) => WorkerTool.IsName(name) && name[0] != '.';

    // Trailing line breaks and blank lines aren't part of a secret, but spaces at the end of its last line may be.
    private static string? TrimTrailingLines(string text) => string.IsNullOrWhiteSpace(text) ? null
        : text.IndexOfAny(['\r', '\n'], text.TrimEnd().Length) is >= 0 and var end ? text[..end] : text;

    private static string? Read(string file, out string reason)
    {
        try
        {
            using var stream = File.OpenRead(file);
            var bytes = new byte[BytesMax + 1];
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            reason = $"its file must have 1 to {BytesMax} bytes of Unicode text";
            if (length > BytesMax) return null;
            if (TextDecoding.Decode(bytes, length, out var error) is { } text) return TrimTrailingLines(text);
            reason = $"its file {error}";
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            reason = exception is FileNotFoundException ? NoFileReason : "its file cannot be read";
            return null;
        }
    }
}
