using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// A reference in a document to another task's output, such as <c>$OUTPUT[task].name[0]["odd name"]</c>, or to the run's input, such as
/// <c>$INPUT.name</c>. A step that consists of digits also indexes a list, as in <c>.items.0</c>.
/// <para>References have two syntaxes. In the stored syntax, which every version reads, a name after a dot consists of ASCII letters,
/// digits, <c>_</c> and <c>-</c>, and any other name is in brackets and double quotes. The submitted syntax also allows letters of any
/// script after a dot, and single quotes.</para>
/// </summary>
/// <param name="Task">
/// The task's ID, or an empty string for the input. For a variable, secret or expression, it is a prefix character followed by the name or
/// the expression.
/// </param>
/// <param name="Steps">The path from the root of the value. A list index is a decimal number.</param>
internal sealed record ValueReference(string Task, IReadOnlyList<string> Steps)
{
    /// <summary>The start of a reference to an output.</summary>
    public const string OutputMarker = "$OUTPUT[";

    /// <summary>The start of a reference to the input. If it is part of a longer word, it is literal text.</summary>
    public const string InputMarker = "$INPUT";

    private const int StepsMax = 64;

    // A longer number is written after a dot, like a name.
    private const int IndexDigitsMax = 9;

    /// <summary>True if this refers to the run's input.</summary>
    public bool IsInput => Task.Length == 0;

    /// <summary>True if this refers to a variable, secret or expression, as encoded by <see cref="Variables"/>.</summary>
    internal bool IsExtended => HasExtendedPrefix(Task);

    /// <summary>False if no path can follow the reference, so that the following characters are always literal text.</summary>
    internal bool TakesPath => TakesPathAfter(Task);

    /// <summary>
    /// Returns true if <paramref name="text"/> starts with a reference, even a malformed one. <c>markerLength</c> is then the length of
    /// <c>OutputMarker</c> or <c>InputMarker</c>.
    /// </summary>
    public static bool Begins(ReadOnlySpan<char> text, out int markerLength)
    {
        if (text.StartsWith(OutputMarker, StringComparison.Ordinal)) markerLength = OutputMarker.Length;
        else if (text.StartsWith(InputMarker, StringComparison.Ordinal) && !StartsWithWordCharacter(text[InputMarker.Length..]))
            markerLength = InputMarker.Length;
        else markerLength = 0;
        return markerLength > 0;
    }

    /// <summary>
    /// Parses the longest reference at the start of <paramref name="text"/>. On success, <paramref name="length"/> is its number of
    /// characters. On an error, the result is null, and <paramref name="fault"/> describes the error. <paramref name="asSubmitted"/>
    /// selects the submitted syntax instead of the stored syntax.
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
            if (!TaskId.IsValid(task) && (asSubmitted || !HasExtendedPrefix(task)))
                return Fail($"'{DocumentPath.Shorten(task)}' is not a task id", out fault);
            length += close + 1;

            // A stored expression has the form `$OUTPUT[=length]expression`. This call consumes the expression, and advances `length` past
            // it.
            if (task[0] == Variables.ExpressionPrefix && !Variables.TryReadExpression(ref task, text, ref length))
                return Fail($"'{DocumentPath.Shorten(task)}' is not a task id", out fault);
            if (!TakesPathAfter(task)) return new ValueReference(task, []);
        }

        var steps = new List<string>();
        while (length < text.Length && text[length] is '.' or '[')
        {
            if (text[length] == '.' && EndsSentence(text[(length + 1)..])) break;
            var step = text[length] == '.' ? ReadName(text, ref length, asSubmitted) : ReadBracket(text, ref length, asSubmitted);
            if (step is null)
                return Fail($"after '{DocumentPath.Shorten(text[..length].ToString())}' a name or an index must follow", out fault);
            if (steps.Count == StepsMax) return Fail($"the path has more than {StepsMax} steps", out fault);
            steps.Add(step);
        }
        return new ValueReference(task, steps);
    }

    /// <summary>Follows the path from a root value. Returns false if a step doesn't exist.</summary>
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

    /// <summary>Formats the reference in the stored syntax.</summary>
    public override string ToString() => Write(anyScript: false);

    /// <summary>Formats the reference as users write it, for messages. A long reference is truncated.</summary>
    public string ToShown() => DocumentPath.Shorten(Write(anyScript: true));

    internal string Write(bool anyScript) =>
        Variables.Write(Task, anyScript) + string.Concat(Steps.Select(step => WriteStep(step, anyScript)));

    private static bool HasExtendedPrefix(string task) =>
        task is [Variables.VariablePrefix or Variables.SecretPrefix or Variables.ExpressionPrefix, _, ..];

    private static bool TakesPathAfter(string task) =>
        task is not ([Variables.SecretPrefix or Variables.ExpressionPrefix, ..] or "@" + Variables.Index);

    private static string WriteStep(string step, bool anyScript) => step switch
    {
        _ when step.All(char.IsAsciiDigit) && step.Length is > 0 and <= IndexDigitsMax => $"[{step}]",
        _ when step.Length > 0 && LengthOfName(step, anyScript) == step.Length => "." + step,
        _ => $"[\"{step}\"]",
    };

    internal static bool TryIndex(string step, int count, out int index) =>
        int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out index) && index < count;

    // The period in "see $OUTPUT[t1]." ends a sentence, but "$OUTPUT[t1]..a" is an error.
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
        // The stored syntax has no way to write such a name.
        if (quoted && step.Contains("\"]", StringComparison.Ordinal)) return null;
        at += close + (quoted ? 2 : 1);
        return step.ToString();
    }

    internal static bool StartsWithWordCharacter(ReadOnlySpan<char> rest) =>
        !rest.IsEmpty && (char.IsAsciiLetterOrDigit(rest[0]) || rest[0] == '_');

    private static int LengthOfName(ReadOnlySpan<char> text, bool anyScript)
    {
        var length = 0;
        while (length < text.Length)
        {
            if (char.IsAsciiLetterOrDigit(text[length]) || text[length] is '_' or '-') length++;
            else if (anyScript && Rune.DecodeFromUtf16(text[length..], out var rune, out var units) == OperationStatus.Done
                && IsNameCharacter(rune))
                length += units;
            else break;
        }
        return length;
    }

    // Accepts letters, digits, combining marks, and the joiners that are used within Persian and Indic words.
    private static bool IsNameCharacter(Rune rune) => Rune.IsLetterOrDigit(rune) || rune.Value is 0x200C or 0x200D
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark
            or UnicodeCategory.LetterNumber;

    private static ValueReference? Fail(string message, out string error)
    {
        error = message;
        return null;
    }

    /// <summary>Returns the member or element that one step of a path leads to, or null.</summary>
    internal static DocumentNode? Step(DocumentNode value, string step) =>
        value.Kind == DocumentKind.List && TryIndex(step, value.Items.Count, out var index) ? value.Items[index] : value.Find(step);
}
