using System.CommandLine;
using System.Text;
using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Cli.Commands;

/// <summary>
/// An option, such as <c>--input</c> or <c>--payload</c>, that takes a JSON value either inline or as <c>@FILE</c>. The file can contain
/// JSON or YAML.
/// </summary>
internal sealed class InputOption
{
    private const string StandardInput = "@-";

    private readonly Option<string?> _input;

    public InputOption(Command command, string name = "--input", string purpose = "$INPUT") => command.Add(_input = new(name)
    {
        Description = $"JSON value for {purpose}, or @FILE with a value in JSON or YAML; @- reads standard input.",
        HelpName = "JSON|@FILE",
    });

    /// <summary>Returns true if the value is to be read from standard input.</summary>
    public bool IsStandardInput(ParseResult parsed) => parsed.GetValue(_input) == StandardInput;

    /// <summary>Returns the option's value as the user typed it, or null.</summary>
    public string? ArgumentOf(ParseResult parsed) => parsed.GetValue(_input);

    /// <summary>Returns the value as JSON, or an empty string if the option is absent.</summary>
    /// <exception cref="BadInputException">The value can't be read or parsed.</exception>
    public async Task<string> ReadAsync(ParseResult parsed, Terminal terminal, CancellationToken cancel)
    {
        if (parsed.GetValue(_input) is not { } argument) return "";
        if (!argument.StartsWith('@')) return ValidateInline(argument);
        return argument == StandardInput
            ? FileToJson("Standard input", await DocumentFile.ReadTextAsync(terminal.In(), "Standard input", cancel).ConfigureAwait(false))
            : FileToJson(argument[1..], await DocumentFile.ReadFileAsync(argument[1..], cancel).ConfigureAwait(false));
    }

    private string ValidateInline(string argument)
    {
        if (string.IsNullOrWhiteSpace(argument))
            throw new BadInputException($"{_input.Name} is empty: give a JSON value, or omit the option.");
        if (JsonDocumentReader.Read(Encoding.UTF8.GetBytes(argument)).Error is not { } error) return argument;
        if (File.Exists(argument)) throw new BadInputException($"To read {_input.Name} from a file, write @{argument}.");
        var hint = argument.Contains('"', StringComparison.Ordinal)
            ? ""
            : " Some shells remove the quotes: if so, put the value into a file and use @FILE.";
        throw new BadInputException($"{_input.Name}, {PositionPrefix(error)}{error.Message}{hint}");
    }

    private static string FileToJson(string name, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        if (JsonDocumentReader.Read(bytes).Error is not { } error) return text;
        if (DetectYaml(name, text) is var isYaml and not false)
        {
            var yaml = YamlDocumentReader.Read(bytes);
            if (yaml.Root is { } root && (isYaml == true || root.Kind is DocumentKind.Map or DocumentKind.List))
                return Encoding.UTF8.GetString(CanonicalJson.Write(root));
            error = isYaml == true ? yaml.Error! : error;
        }

        throw new BadInputException($"{name}{(error.Line == 0 ? "" : $":{error.Line}:{error.Column}")}: {error.Message}");
    }

    // Returns null if the format is uncertain. The text then counts as YAML only if it parses as a map or a list, because almost anything
    // is a valid YAML scalar, including a CSV file. Text that starts like JSON is never YAML, which would read an invalid value such as NaN
    // as a string.
    private static bool? DetectYaml(string name, string text) => Path.GetExtension(name).ToLowerInvariant() switch
    {
        ".yaml" or ".yml" => true,
        ".json" => false,
        _ => text.AsSpan().TrimStart() is ['{' or '[' or '"', ..] ? false : null,
    };

    private static string PositionPrefix(DocumentError error) => error.Line == 0 ? "" : $"line {error.Line}, column {error.Column}: ";
}
