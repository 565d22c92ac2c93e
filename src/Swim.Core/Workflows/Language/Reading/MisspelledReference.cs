using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Detects text that was meant as a reference but has the wrong syntax, such as <c>$OUTPUT.a.x</c>, <c>$Output[a]</c>,
/// <c>${OUTPUT[a].x}</c>, or another engine's <c>{{ tasks.a.outputs.x }}</c>. The text counts only if it names a task of the document or a
/// member of the input, because scripts can contain similar text of their own.
/// </summary>
/// <param name="Length">The number of characters in the misspelled reference.</param>
/// <param name="Message">The error message, which includes the correct spelling.</param>
internal sealed partial record MisspelledReference(int Length, string Message)
{
    private const int WordLengthMin = 5;
    private static readonly string[] Markers = ["OUTPUT", "INPUT"];

    /// <summary>Returns the misspelled reference that starts at <paramref name="at"/>, or null if there is none.</summary>
    public static MisspelledReference? At(string text, int at, KnownValues values)
    {
        if (BarePattern().Match(text, at) is { Success: true } bare) return OfBare(text, bare, values);
        return BracedPattern().Match(text, at) is { Success: true } braced
            && IntendedReference(braced.Groups["path"].Value, values) is { } intended
            ? Of(braced.Value, intended, braced.Length)
            : null;
    }

    /// <summary>
    /// Returns the misspelled reference if the marker is correct but the ID is quoted, as in <c>$OUTPUT['a']</c>. Returns null otherwise.
    /// </summary>
    public static MisspelledReference? InMarker(string text, int at, KnownValues values) =>
        QuotedPattern().Match(text, at) is { Success: true } quoted ? OfBare(text, quoted, values) : null;

    private static MisspelledReference? OfBare(string text, Match word, KnownValues values)
    {
        var name = word.Groups["word"].Value;
        // $output and $input are common variables in shell scripts, jq and PHP.
        if (name is "output" or "input" || name.Length < WordLengthMin || NearestName.Of(name, Markers) is not { } marker) return null;
        var path = text.AsSpan(word.Index + word.Length);
        var intended = marker == "OUTPUT" ? IntendedOutput(path, values, out var length) : IntendedInput(path, values, out length);
        length += word.Length;
        return intended is null ? null : Of(text.Substring(word.Index, length), intended, length);
    }

    private static MisspelledReference Of(string wrong, ValueReference intended, int length)
    {
        var asText = wrong[0] == '$' ? $"write ${DocumentPath.Shorten(wrong)}" : "join \"{\" and what follows it with builtin:concat";
        return new MisspelledReference(length,
            $"'{DocumentPath.Shorten(wrong)}' is not a valid reference: write {intended.ToShown()}. For the text itself, {asText}.");
    }

    private static ValueReference? IntendedReference(string path, KnownValues values)
    {
        if (OutputPathPattern().Match(path) is { Success: true } output) return IntendedOutput(path.AsSpan(output.Length), values, out _);
        if (InputPathPattern().Match(path) is { Success: true } input) return IntendedInput(path.AsSpan(input.Length), values, out _);
        return TaskOutputPattern().Match(path) is { Success: true } task && values.HasTask(task.Groups["id"].Value)
            ? new ValueReference(task.Groups["id"].Value, [])
            : null;
    }

    // Interprets ".a.x", "[a].x" or "['a'].x". IDs can contain dots, so the longest ID that exists is used.
    private static ValueReference? IntendedOutput(ReadOnlySpan<char> path, KnownValues values, out int length)
    {
        length = path.Length - path.TrimStart(".[ '\"").Length;
        var ids = path[length..];
        for (var end = LengthOfId(ids); end > 0; end = ids[..end].LastIndexOf('.'))
        {
            if (!values.HasTask(ids[..end].ToString())) continue;
            length += end;
            var closed = path[length..].TrimStart("'\" ");
            if (closed.StartsWith(']')) length = path.Length - closed.Length + 1;
            return WithPath($"{ValueReference.OutputMarker}{ids[..end]}]", path[length..], values, ref length);
        }
        return null;
    }

    private static ValueReference? IntendedInput(ReadOnlySpan<char> path, KnownValues values, out int length)
    {
        length = 0;
        return WithPath(ValueReference.InputMarker, path, values, ref length) is { Steps: [var name, ..] } intended
            && values.InputHasField(name) ? intended : null;
    }

    /// <summary>Builds the intended reference from a correct marker and as much of the path as can exist.</summary>
    private static ValueReference? WithPath(string marker, ReadOnlySpan<char> path, KnownValues values, ref int length)
    {
        const int PathMax = 1_000;
        var reference = ValueReference.Parse($"{marker}{path[..Math.Min(path.Length, PathMax)]}", out var taken, out _, asSubmitted: true);
        if (reference is null) return ValueReference.Parse(marker, out _, out _);
        length += taken - marker.Length;
        return reference with { Steps = [.. reference.Steps.Take(values.Follow(reference).Steps)] };
    }

    private static int LengthOfId(ReadOnlySpan<char> text)
    {
        var length = 0;
        while (length < text.Length && length < WorkflowLimits.TaskIdLengthMax
            && (char.IsAsciiLetterOrDigit(text[length]) || text[length] is '_' or '-' or '.'))
            length++;
        return length;
    }

    [GeneratedRegex(@"\G\$(?<word>[A-Za-z]{5,8})(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex BarePattern();

    [GeneratedRegex(@"\G\$(?<word>OUTPUT)(?=\[[\s'""])", RegexOptions.CultureInvariant)]
    private static partial Regex QuotedPattern();

    [GeneratedRegex(@"\G(?:\$\{\{?|\{\{)\s*(?<path>[\w.\-\[\]'""]{1,500})\s*\}{1,2}", RegexOptions.CultureInvariant)]
    private static partial Regex BracedPattern();

    [GeneratedRegex(@"^(?:OUTPUTS?|outputs|tasks|steps|needs|jobs)(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex OutputPathPattern();

    [GeneratedRegex(@"^(?:INPUTS?|inputs|workflow\.inputs?)(?:\.parameters)?(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex InputPathPattern();

    [GeneratedRegex(@"^(?<id>[\w.\-]+)\.outputs?(?:[.\[]|$)", RegexOptions.CultureInvariant)]
    private static partial Regex TaskOutputPattern();
}
