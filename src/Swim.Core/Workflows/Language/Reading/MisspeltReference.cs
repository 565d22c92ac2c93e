using System.Text.RegularExpressions;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Detects text that was meant as a reference but has the wrong syntax, such as <c>$OUTPUT.a.x</c>, <c>$Output[a]</c>,
/// <c>${OUTPUT[a].x}</c>, or another engine's <c>{{ tasks.a.outputs.x }}</c>. The text counts only if it names a task of the document or a
/// member of the input, because scripts can contain similar text of their own.
/// </summary>
/// <param name="Length">The number of characters in the misspelled reference.</param>
/// <param name="Fault">The error message, which includes the correct spelling.</param>
internal sealed partial record MisspeltReference(int Length, string Fault)
{
    private const int WordMin = 5;
    private static readonly string[] Markers = ["OUTPUT", "INPUT"];

    /// <summary>Returns the misspelled reference that starts at <paramref name="at"/>, or null if there is none.</summary>
    public static MisspeltReference? At(string text, int at, KnownValues values)
    {
        if (Bare().Match(text, at) is { Success: true } bare) return OfBare(text, bare, values);
        return Braced().Match(text, at) is { Success: true } braced && MeantBy(braced.Groups["path"].Value, values) is { } meant
            ? Of(braced.Value, meant, braced.Length)
            : null;
    }

    /// <summary>
    /// Returns the misspelled reference if the marker is correct but the ID is quoted, as in <c>$OUTPUT['a']</c>. Returns null otherwise.
    /// </summary>
    public static MisspeltReference? InMarker(string text, int at, KnownValues values) =>
        Quoted().Match(text, at) is { Success: true } quoted ? OfBare(text, quoted, values) : null;

    private static MisspeltReference? OfBare(string text, Match word, KnownValues values)
    {
        var name = word.Groups["word"].Value;
        // $output and $input are common variables in shell scripts, jq and PHP.
        if (name is "output" or "input" || name.Length < WordMin || NearestName.Of(name, Markers) is not { } marker) return null;
        var path = text.AsSpan(word.Index + word.Length);
        var meant = marker == "OUTPUT" ? Output(path, values, out var length) : Input(path, values, out length);
        length += word.Length;
        return meant is null ? null : Of(text.Substring(word.Index, length), meant, length);
    }

    private static MisspeltReference Of(string wrong, ValueReference meant, int length)
    {
        var asText = wrong[0] == '$' ? $"write ${DocumentPath.Shorten(wrong)}" : "join \"{\" and what follows it with builtin:concat";
        return new MisspeltReference(length, $"'{DocumentPath.Shorten(wrong)}' is not a valid reference: write {meant.ToShown()}. For the text itself, {asText}.");
    }

    private static ValueReference? MeantBy(string path, KnownValues values)
    {
        if (OutputPath().Match(path) is { Success: true } output) return Output(path.AsSpan(output.Length), values, out _);
        if (InputPath().Match(path) is { Success: true } input) return Input(path.AsSpan(input.Length), values, out _);
        return OutputOfTask().Match(path) is { Success: true } task && values.HasTask(task.Groups["id"].Value) ? new ValueReference(task.Groups["id"].Value, []) : null;
    }

    // Interprets ".a.x", "[a].x" or "['a'].x". IDs can contain dots, so the longest ID that exists is used.
    private static ValueReference? Output(ReadOnlySpan<char> path, KnownValues values, out int length)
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

    private static ValueReference? Input(ReadOnlySpan<char> path, KnownValues values, out int length)
    {
        length = 0;
        return WithPath(ValueReference.InputMarker, path, values, ref length) is { Steps: [var name, ..] } meant && values.HasField(name) ? meant : null;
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
        while (length < text.Length && length < WorkflowLimits.TaskIdLengthMax && (char.IsAsciiLetterOrDigit(text[length]) || text[length] is '_' or '-' or '.')) length++;
        return length;
    }

    [GeneratedRegex(@"\G\$(?<word>[A-Za-z]{5,8})(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex Bare();

    [GeneratedRegex(@"\G\$(?<word>OUTPUT)(?=\[[\s'""])", RegexOptions.CultureInvariant)]
    private static partial Regex Quoted();

    [GeneratedRegex(@"\G(?:\$\{\{?|\{\{)\s*(?<path>[\w.\-\[\]'""]{1,500})\s*\}{1,2}", RegexOptions.CultureInvariant)]
    private static partial Regex Braced();

    [GeneratedRegex(@"^(?:OUTPUTS?|outputs|tasks|steps|needs|jobs)(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex OutputPath();

    [GeneratedRegex(@"^(?:INPUTS?|inputs|workflow\.inputs?)(?:\.parameters)?(?=[.\[])", RegexOptions.CultureInvariant)]
    private static partial Regex InputPath();

    [GeneratedRegex(@"^(?<id>[\w.\-]+)\.outputs?(?:[.\[]|$)", RegexOptions.CultureInvariant)]
    private static partial Regex OutputOfTask();
}
