using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Swim.Client.Workflows.Replay;
using Swim.V1;

namespace Swim.Client.Workflows.Journals;

/// <summary>
/// Converts between a <c>JournalFile</c> and its JSON text. The <c>swim journal</c> command writes such files, and <c>SwimReplay</c> reads
/// them to test new code against stored runs.
/// </summary>
internal static class JournalText
{
    public const int FirstFormat = 1;

    /// <summary>The format that adds the <c>Pending</c> section, which holds stored values that aren't in the journal.</summary>
    public const int FormatWithPending = 2;

    /// <summary>The format that adds the <c>Reply</c> and <c>Continue</c> commands.</summary>
    public const int FormatWithChains = 3;

    /// <summary>The format that adds the <c>Send</c> command and the times of inputs.</summary>
    public const int FormatWithMessages = 4;

    /// <summary>The newest format, which records that a run isolates its signals, and adds the <c>Unused</c> command.</summary>
    public const int NewestFormat = 5;

    private const string FormatField = "swim_journal";
    private const string RewriteAdvice = "Write it with 'swim journal ID'.";
    private const int QuoteLengthMax = 200;

    /// <summary>Returns the text in pure ASCII, because PowerShell decodes a program's output with the console's code page.</summary>
    public static string Write(JournalFile journal, bool isIndented)
    {
        var settings = JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true);
        var json = new JsonFormatter(isIndented ? settings.WithIndentation() : settings).Format(journal);
        var text = new StringBuilder(json.Length);
        foreach (var character in json.Replace("\r", "", StringComparison.Ordinal))
        {
            if (char.IsAscii(character)) text.Append(character);
            else text.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
        }

        return text.ToString();
    }

    /// <exception cref="InvalidDataException">The text isn't a valid journal. The message begins with <paramref name="name"/>.</exception>
    public static JournalFile Read(string text, string name)
    {
        if (string.IsNullOrWhiteSpace(text)) throw new InvalidDataException($"{name} is empty. {RewriteAdvice}");
        try
        {
            CheckFormat(text, name);
            var journal = JournalFile.Parser.ParseJson(text);
            return FindMissingPart(journal) is { } part ? throw new InvalidDataException($"{name} lacks {part}. {RewriteAdvice}") : journal;
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException(
                $"{name} is cut off or is not JSON at line {exception.LineNumber + 1}. {RewriteAdvice}", exception);
        }
        catch (Exception exception) when (exception is InvalidProtocolBufferException or InvalidJsonException)
        {
            throw new InvalidDataException(
                $"{name} is damaged ({RunLimits.Truncate(exception.Message, QuoteLengthMax)}). {RewriteAdvice}", exception);
        }
    }

    private static void CheckFormat(string text, string name)
    {
        using var document = JsonDocument.Parse(text);
        if (document.RootElement is not { ValueKind: JsonValueKind.Object } root
            || !root.TryGetProperty(FormatField, out var field)
            || !decimal.TryParse(field.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var format)
            || format < 1)
        {
            throw new InvalidDataException($"{name} is not a journal, since it has no version in '{FormatField}'. {RewriteAdvice}");
        }

        if (format > NewestFormat)
            throw new InvalidDataException(
                $"{name} has the format {format}, and this package reads up to {NewestFormat}. Update Swim.Testing.");
    }

    private static string? FindMissingPart(JournalFile journal) => journal switch
    {
        { Run: null or { Namespace: "" } or { WorkflowId: "" } or { Tool: "" } } => "the namespace, the ID or the tool of its run",
        { Decisions: [] or [{ Inputs: [{ Kind: DecisionInput.Types.Kind.Started }, ..] }, ..] } => null,
        { Decisions: [var only] } when WorkflowInstance.RanNoCode(only) => null,
        _ => "the first decision of its run",
    };
}
