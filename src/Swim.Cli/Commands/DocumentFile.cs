using System.CommandLine;
using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Cli.Commands;

/// <summary>
/// Adds the <c>FILE</c> argument and the <c>--format</c> option to a command, and reads the workflow document that they specify, together
/// with the documents that it includes.
/// </summary>
internal sealed class DocumentFile
{
    private const int BytesMax = 16 * 1024 * 1024;
    private const int IncludedMax = 1_000;

    private readonly Argument<string> _file = new("FILE") { Description = "The workflow document, YAML or JSON; - reads standard input." };
    private readonly Option<string?> _format = new("--format")
    {
        Description = "Format of the document. Default: JSON for '.json' files, and otherwise YAML, which also accepts JSON.",
        HelpName = "yaml|json",
        CompletionSources = { "yaml", "json" },
    };

    public DocumentFile(Command command)
    {
        command.Add(_file);
        command.Add(_format);
    }

    /// <summary>Returns the file name as the user typed it.</summary>
    public string Name(ParseResult parsed) => parsed.GetRequiredValue(_file);

    /// <summary>Reads the document's text from the file or from standard input.</summary>
    /// <exception cref="BadInputException">The document can't be read.</exception>
    public Task<string> ReadAsync(ParseResult parsed, Terminal terminal, CancellationToken cancel) =>
        Name(parsed) == "-" ? ReadTextAsync(terminal.In(), "Standard input", cancel) : ReadFileAsync(Name(parsed), cancel);

    /// <summary>
    /// Reads the files that the document's <c>run</c> tasks refer to, recursively, and returns their text by path. A missing file is
    /// skipped, because the node reports it with its position in the document.
    /// </summary>
    /// <exception cref="BadInputException">A file can't be read, or the files are too large in total.</exception>
    public async Task<Dictionary<string, string>> ReadIncludedAsync(ParseResult parsed, string document, CancellationToken cancel)
    {
        var documents = new Dictionary<string, string>(StringComparer.Ordinal);
        var pendingPaths =
            new Queue<string>(WorkflowDocument.PathsIn(document, Format(parsed)).Select(static path => IncludedPath.Of("", path)));
        var totalLength = 0;
        while (documents.Count < IncludedMax && pendingPaths.TryDequeue(out var path))
        {
            var file = Path.Combine(Path.GetDirectoryName(Name(parsed)) ?? "", path);
            if (documents.ContainsKey(path) || !IsDocument(file)) continue;
            var text = documents[path] = await ReadFileAsync(file, cancel).ConfigureAwait(false);
            if ((totalLength += text.Length) > BytesMax)
                throw new BadInputException($"The documents that are included with 'run' exceed the limit of {BytesMax} bytes in total.");
            foreach (var next in WorkflowDocument.PathsIn(text, WorkflowDocument.FormatOf(path)))
                pendingPaths.Enqueue(IncludedPath.Of(path, next));
        }

        return documents;
    }

    // In other engines, 'run' names a program. The extension check avoids uploading such a file.
    private static bool IsDocument(string file) =>
        Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml" or ".json" && File.Exists(file);

    /// <summary>Returns "yaml" or "json", from <c>--format</c> or else from the file extension.</summary>
    /// <exception cref="BadInputException">The <c>--format</c> value is invalid.</exception>
    public string Format(ParseResult parsed) => parsed.GetValue(_format)?.ToLowerInvariant() switch
    {
        "yaml" or "yml" => "yaml",
        "json" => "json",
        { } format => throw new BadInputException($"--format '{format}' is not a format: use yaml or json."),
        _ => WorkflowDocument.FormatOf(Name(parsed)),
    };

    /// <summary>Reads a text file.</summary>
    /// <exception cref="BadInputException">The file can't be read, is too large, or isn't valid Unicode text.</exception>
    internal static async Task<string> ReadFileAsync(string path, CancellationToken cancel)
    {
        try
        {
            await using var stream = File.OpenRead(path);
            return await ReadTextAsync(stream, path, cancel).ConfigureAwait(false);
        }
        catch (Exception exception) when (FileErrors.IsFileError(exception))
        {
            throw new BadInputException($"{path} cannot be read: {FileErrors.Describe(path, exception)}.");
        }
    }

    /// <summary>Reads a stream as text. Error messages refer to the stream as <paramref name="name"/>.</summary>
    /// <exception cref="BadInputException">As for <see cref="ReadFileAsync"/>.</exception>
    internal static async Task<string> ReadTextAsync(Stream stream, string name, CancellationToken cancel)
    {
        using var bytes = new MemoryStream();
        var buffer = new byte[64 * 1024];
        for (int read; (read = await stream.ReadAsync(buffer, cancel).ConfigureAwait(false)) > 0;)
        {
            bytes.Write(buffer, 0, read);
            if (bytes.Length > BytesMax)
                throw new BadInputException($"{name} exceeds the size limit of {BytesMax} bytes. Split it.");
        }

        return TextDecoding.Decode(bytes.GetBuffer(), (int)bytes.Length, out var error)
            ?? throw new BadInputException($"{name} {error}.");
    }
}
