using System.Text.RegularExpressions;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// What is meant as a reference and is none: <c>$OUTPUT.a.x</c>, <c>$Output[a]</c>, <c>${OUTPUT[a].x}</c>, or as other engines write it,
/// <c>{{ tasks.a.outputs.x }}</c>. Only what names a task of the document or a member of the input counts: programs have such text of their own.
/// </summary>
/// <param name="Length">How many characters belong to it.</param>
/// <param name="Fault">What is wrong, and the right spelling.</param>
internal sealed partial record MisspeltReference(int Length, string Fault)
{
    private const int WordMin = 5;
    private static readonly string[] Markers = ["OUTPUT", "INPUT"];

    /// <summary>The one that begins at <paramref name="at"/>; null when none does.</summary>
    public static MisspeltReference? At(string text, int at, KnownValues values)
    {
        if (Bare().Match(text, at) is { Success: true } bare) return OfBare(text, bare, values);
        return Braced().Match(text, at) is { Success: true } braced && MeantBy(braced.Groups["path"].Value, values) is { } meant
            ? Of(braced.Value, meant, braced.Length)
            : null;
    }

    /// <summary>The one in a marker that is right, <c>$OUTPUT['a']</c>; null when there is none.</summary>
    public static MisspeltReference? InMarker(string text, int at, KnownValues values) =>
        Quoted().Match(text, at) is { Success: true } quoted ? OfBare(text, quoted, values) : null;

    private static MisspeltReference? OfBare(string text, Match word, KnownValues values)
    {
        var name = word.Groups["word"].Value;
        // Variables that other programs have: of scripts, of jq, of PHP.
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

    // ".a.x", "[a].x", "['a'].x": the longest id that is there, since ids may have dots.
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
