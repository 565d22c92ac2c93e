using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>
/// A pointer into another task's output, <c>$OUTPUT[task].name[0]["odd name"]</c>, or into the run's input, <c>$INPUT.name</c>. A step of digits also indexes a
/// list (<c>.items.0</c>). Two forms: in what is stored, which every version reads, a plain name is made of ASCII letters, digits, <c>_</c> and <c>-</c>, and any
/// other stands in brackets and double quotes; a document that is submitted may also have letters of any script in a plain name, and single quotes.
/// </summary>
/// <param name="Task">Id of the task; empty for the input.</param>
/// <param name="Steps">From the value's root inwards; a list's index is written in decimal.</param>
public sealed record ValueReference(string Task, IReadOnlyList<string> Steps)
{
    /// <summary>What begins a reference to an output.</summary>
    public const string OutputMarker = "$OUTPUT[";

    /// <summary>What a reference to the input is or begins with; as a part of a longer word it is text.</summary>
    public const string InputMarker = "$INPUT";

    private const int StepsMax = 64;

    // Longer ones stand behind a dot, as names.
    private const int IndexDigitsMax = 9;

    /// <summary>True for a pointer into the run's input.</summary>
    public bool IsInput => Task.Length == 0;

    /// <summary>True for one of the <see cref="Variables"/>.</summary>
    internal bool IsExtended => IsSigned(Task);

    /// <summary>False where what follows it is always text.</summary>
    internal bool TakesPath => TakesPathAfter(Task);

    /// <summary>True when a reference, well formed or not, begins with the first character of <paramref name="text"/>; gives the characters of its marker.</summary>
    public static bool Begins(ReadOnlySpan<char> text, out int markerLength)
    {
        if (text.StartsWith(OutputMarker, StringComparison.Ordinal)) markerLength = OutputMarker.Length;
        else if (text.StartsWith(InputMarker, StringComparison.Ordinal) && !IsWord(text[InputMarker.Length..])) markerLength = InputMarker.Length;
        else markerLength = 0;
        return markerLength > 0;
    }

    /// <summary>
    /// Reads the reference that starts at <paramref name="text"/>'s first character, as far as it goes.
    /// On success <paramref name="length"/> characters belong to it; else <paramref name="fault"/> says what is wrong.
    /// With <paramref name="asSubmitted"/> in the form that documents may have, else in the stored one.
    /// </summary>
    public static ValueReference? Parse(ReadOnlySpan<char> text, out int length, out string fault, bool asSubmitted = false)
    {
        fault = "";
        var task = "";
        if (Begins(text, out length) && length == OutputMarker.Length)
        {
            var close = text[length..].IndexOf(']');
            if (close < 0) return Fail("the bracket after $OUTPUT is not closed", out fault);
            task = text.Slice(length, close).ToString();
            if (!TaskId.IsValid(task) && (asSubmitted || !IsSigned(task)))
                return Fail($"'{DocumentPath.Shorten(task)}' is not a task id", out fault);
            length += close + 1;
            if (task[0] == Variables.Formula && !Variables.TryReadExpression(ref task, text, ref length))
                return Fail($"'{DocumentPath.Shorten(task)}' is not a task id", out fault);
            if (!TakesPathAfter(task)) return new ValueReference(task, []);
        }

        var steps = new List<string>();
        while (length < text.Length && text[length] is '.' or '[')
        {
            if (text[length] == '.' && EndsSentence(text[(length + 1)..])) break;
            var step = text[length] == '.' ? ReadName(text, ref length, asSubmitted) : ReadBracket(text, ref length, asSubmitted);
            if (step is null) return Fail($"after '{DocumentPath.Shorten(text[..length].ToString())}' a name or an index must follow", out fault);
            if (steps.Count == StepsMax) return Fail($"the path has more than {StepsMax} steps", out fault);
            steps.Add(step);
        }
        return new ValueReference(task, steps);
    }

    /// <summary>Follows the path; false when a step is not there.</summary>
    public bool TryFollow(JsonNode? root, out JsonNode? found)
    {
        found = root;
        foreach (var step in Steps)
        {
            if (found is JsonObject members && members.TryGetPropertyValue(step, out found)) continue;
            if (found is JsonArray items && TryIndex(step, items.Count, out var index)) found = items[index];
            else return false;
        }
        return true;
    }

    /// <summary>The reference in the form that is stored.</summary>
    public override string ToString() => Write(anyScript: false);

    /// <summary>The reference as people write it, for messages: cut where it is too long to show.</summary>
    public string ToShown() => DocumentPath.Shorten(Write(anyScript: true));

    internal string Write(bool anyScript) =>
        Variables.Write(Task, anyScript) + string.Concat(Steps.Select(step => WriteStep(step, anyScript)));

    private static bool IsSigned(string task) => task is [Variables.Variable or Variables.Secret or Variables.Formula, _, ..];

    private static bool TakesPathAfter(string task) => task is not ([Variables.Secret or Variables.Formula, ..] or "@" + Variables.Index);

    private static string WriteStep(string step, bool anyScript) => step switch
    {
        _ when step.All(char.IsAsciiDigit) && step.Length is > 0 and <= IndexDigitsMax => $"[{step}]",
        _ when step.Length > 0 && LengthOfName(step, anyScript) == step.Length => "." + step,
        _ => $"[\"{step}\"]",
    };

    internal static bool TryIndex(string step, int count, out int index) =>
        int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out index) && index < count;

    // "see $OUTPUT[t1]." ends a sentence; "$OUTPUT[t1]..a" is a mistake.
    private static bool EndsSentence(ReadOnlySpan<char> rest) => rest.IsEmpty || char.IsWhiteSpace(rest[0]);

    private static string? ReadName(ReadOnlySpan<char> text, ref int at, bool anyScript)
    {
        var name = text.Slice(++at, LengthOfName(text[at..], anyScript));
        at += name.Length;
        return name.IsEmpty ? null : name.ToString();
    }

    private static string? ReadBracket(ReadOnlySpan<char> text, ref int at, bool anyQuotes)
    {
        var rest = text[++at..];
        var quoted = !rest.IsEmpty && (rest[0] == '"' || (anyQuotes && rest[0] == '\''));
        var close = quoted ? rest[1..].IndexOf([rest[0], ']'], StringComparison.Ordinal) : rest.IndexOf(']');
        if (close < 0) return null;
        if (quoted) close++;
        var step = quoted ? rest[1..close] : rest[..close];
        if (!quoted && (step.Length is 0 or > IndexDigitsMax || step.ContainsAnyExceptInRange('0', '9'))) return null;
        // What is stored could not hold it.
        if (quoted && step.Contains("\"]", StringComparison.Ordinal)) return null;
        at += close + (quoted ? 2 : 1);
        return step.ToString();
    }

    internal static bool IsWord(ReadOnlySpan<char> rest) => !rest.IsEmpty && (char.IsAsciiLetterOrDigit(rest[0]) || rest[0] == '_');

    private static int LengthOfName(ReadOnlySpan<char> text, bool anyScript)
    {
        var length = 0;
        while (length < text.Length)
        {
            if (char.IsAsciiLetterOrDigit(text[length]) || text[length] is '_' or '-') length++;
            else if (anyScript && Rune.DecodeFromUtf16(text[length..], out var rune, out var units) == OperationStatus.Done && IsOfWord(rune)) length += units;
            else break;
        }
        return length;
    }

    // Letters with their marks and digits, and the joiners that Persian and Indic words are written with.
    private static bool IsOfWord(Rune rune) => Rune.IsLetterOrDigit(rune) || rune.Value is 0x200C or 0x200D
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark or UnicodeCategory.LetterNumber;

    private static ValueReference? Fail(string why, out string fault)
    {
        fault = why;
        return null;
    }

    /// <summary>Returns the member or element that one step of a path leads to, or null.</summary>
    internal static DocumentNode? Step(DocumentNode value, string step) =>
        value.Kind == DocumentKind.List && TryIndex(step, value.Items.Count, out var index) ? value.Items[index] : value.Find(step);
}
