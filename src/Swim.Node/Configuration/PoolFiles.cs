using System.Text;
using Swim.Core.Pools.Files;
using Swim.Core.Workflows.Documents;
using Swim.Node.Documents;

namespace Swim.Node.Configuration;

/// <summary>
/// Reads and validates the files that <c>--pools</c> and <c>--mcp-servers</c> name. A program's working directory is resolved relative to
/// its file, so all directories in the result are absolute.
/// </summary>
internal sealed class PoolFiles
{
    private const int BytesMax = DocumentLimits.YamlBytesMax;

    private readonly List<string> _faults = [];

    public PoolFiles(NodeOptions options)
    {
        var (poolsFile, serversFile) = (options.PoolsFile, options.McpServersFile);
        var pools = Read("--pools", poolsFile, PoolsReader.Read);
        var servers = Read("--mcp-servers", serversFile, root => McpServersReader.Read(root, Environment.GetEnvironmentVariable));
        Pools = [.. pools.Select(pool => pool with { Program = Beside(poolsFile!, pool.Program) })];
        Servers = [.. servers.Select(one => one.Program is null ? one : one with { Program = Beside(serversFile!, one.Program) })];
    }

    public IReadOnlyList<PoolSettings> Pools { get; }

    public IReadOnlyList<McpServerSettings> Servers { get; }

    /// <summary>All errors, each with its flag, file and position.</summary>
    public IReadOnlyList<string> Faults => _faults;

    private static ProgramSettings Beside(string file, ProgramSettings program) =>
        program with { Folder = Path.GetFullPath(program.Folder, Path.GetDirectoryName(Path.GetFullPath(file))!) };

    private static string? TextOf(string path, out string fault)
    {
        fault = "is not a file: check the path";
        if (!File.Exists(path)) return null;
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[BytesMax + 1];
            var length = file.CanSeek ? file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) : bytes.Length;
            fault = $"must be a regular file of at most {BytesMax} bytes";
            return length > BytesMax ? null : TextDecoding.Decode(bytes.AsSpan(0, length), out fault);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            fault = $"cannot be read: {failure.Message.TrimEnd('.')}";
            return null;
        }
    }

    private static DocumentReading TreeOf(string path, string text)
    {
        var (ending, utf8) = (Path.GetExtension(path).ToUpperInvariant(), Encoding.UTF8.GetBytes(text));
        var isJson = ending == ".JSON" || (ending is not (".YAML" or ".YML") && WorkflowDocument.LooksLikeJson(text));
        var isEmpty = text.Split('\n').All(static line => line.Trim() is "" or ['#', ..]);
        if (isEmpty) return new(new DocumentError(DocumentErrorCode.InvalidArgument, "It is empty: fill it, or omit it.", 0, 0, "$"));
        return isJson ? JsonDocumentReader.Read(utf8) : YamlDocumentReader.Read(utf8);
    }

    private IReadOnlyList<T> Read<T>(
        string option, string? path, Func<DocumentNode, (IReadOnlyList<T>, IReadOnlyList<DocumentError>)> read)
    {
        if (path is null) return [];
        if (TextOf(path, out var fault) is not { } text)
        {
            _faults.Add($"{option} '{path}' {fault}.");
            return [];
        }

        var (entries, errors) = TreeOf(path, text).TryGet(out var root, out var syntax) ? read(root) : ([], [syntax]);
        _faults.AddRange(errors.Select(error => $"{option} '{path}': {error}"));
        return errors.Count == 0 ? entries : [];
    }
}
