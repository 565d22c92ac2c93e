using System.Text;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Node.Configuration;

/// <summary>
/// Reads and validates the files that <c>--pools</c> and <c>--mcp-servers</c> name. A program's working directory is resolved relative to
/// its file, so all directories in the result are absolute.
/// </summary>
internal sealed class PoolFiles
{
    private const int BytesMax = DocumentLimits.YamlBytesMax;

    private readonly List<string> _errors = [];

    public PoolFiles(NodeOptions options)
    {
        var (poolsFile, serversFile) = (options.PoolsFile, options.McpServersFile);
        var pools = Read("--pools", poolsFile, PoolsReader.Read);
        var servers = Read("--mcp-servers", serversFile, root => McpServersReader.Read(root, Environment.GetEnvironmentVariable));
        Pools = [.. pools.Select(pool => pool with { Program = ResolveDirectory(poolsFile!, pool.Program) })];
        Servers = [.. servers.Select(server => server.Program is null ? server : server with
        {
            Program = ResolveDirectory(serversFile!, server.Program),
        })];
    }

    public IReadOnlyList<PoolSettings> Pools { get; }

    public IReadOnlyList<McpServerSettings> Servers { get; }

    /// <summary>All errors, each with its flag, file and position.</summary>
    public IReadOnlyList<string> Errors => _errors;

    private static ProgramSettings ResolveDirectory(string file, ProgramSettings program) =>
        program with { Folder = Path.GetFullPath(program.Folder, Path.GetDirectoryName(Path.GetFullPath(file))!) };

    private static string? TryReadText(string path, out string problem)
    {
        problem = "is not a file: check the path";
        if (!File.Exists(path)) return null;
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[BytesMax + 1];
            var length = file.CanSeek ? file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) : bytes.Length;
            problem = $"must be a regular file of at most {BytesMax} bytes";
            return length > BytesMax ? null : TextDecoding.Decode(bytes, length, out problem);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            problem = $"cannot be read: {failure.Message.TrimEnd('.')}";
            return null;
        }
    }

    private static DocumentReading Parse(string path, string text)
    {
        var (extension, utf8) = (Path.GetExtension(path).ToUpperInvariant(), Encoding.UTF8.GetBytes(text));
        var isJson = extension == ".JSON" || (extension is not (".YAML" or ".YML") && WorkflowDocument.LooksLikeJson(text));
        var isEmpty = text.Split('\n').All(static line => line.Trim() is "" or ['#', ..]);
        if (isEmpty) return new(new DocumentError(DocumentErrorCode.InvalidArgument, "It is empty: fill it, or omit it.", 0, 0, "$"));
        return isJson ? JsonDocumentReader.Read(utf8) : YamlDocumentReader.Read(utf8);
    }

    private IReadOnlyList<T> Read<T>(
        string option, string? path, Func<DocumentNode, (IReadOnlyList<T>, IReadOnlyList<DocumentError>)> read)
    {
        if (path is null) return [];
        if (TryReadText(path, out var problem) is not { } text)
        {
            _errors.Add($"{option} '{path}' {problem}.");
            return [];
        }

        var (entries, errors) = Parse(path, text).TryGet(out var root, out var syntaxError) ? read(root) : ([], [syntaxError]);
        _errors.AddRange(errors.Select(error => $"{option} '{path}': {error}"));
        return errors.Count == 0 ? entries : [];
    }
}
