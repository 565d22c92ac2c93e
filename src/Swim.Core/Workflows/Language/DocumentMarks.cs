using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the sensitive paths of a canonical document. They are those that its handlers declare, and those of the values that it passes to
/// marked arguments: <c>token: $INPUT.code</c> makes <c>code</c> sensitive if <c>token</c> is.
/// </summary>
internal static partial class DocumentMarks
{
    // A value can be renamed again by each nested workflow.
    private const int RenamesMax = 8;

    // Beyond either limit, everything is marked.
    private const int ComparisonsMax = 50_000;

    // The arguments of a job or a step have the names of its input's members.
    private static readonly byte[][] CallIds =
        [.. new[] { JobConventions.TaskId, JobConventions.StepTaskId }.Select(static id => Encoding.UTF8.GetBytes($"\"id\":\"{id}\""))];

    private static ReadOnlySpan<byte> ToolMember => "\"tool\":\""u8;

    public static string PathsOf(ReadOnlySpan<byte> document, Func<string, string> marksOf)
    {
        var paths = "";
        for (var rest = document; rest.IndexOf(ToolMember) is >= 0 and var start;)
        {
            rest = rest[(start + ToolMember.Length)..];
            paths = SensitivePaths.Union(paths, marksOf(Encoding.UTF8.GetString(rest[..Math.Max(0, rest.IndexOf((byte)'"'))])));
        }

        if (paths.Length == 0 || document.IndexOf(CallIds[0]) >= 0 || document.IndexOf(CallIds[1]) >= 0) return paths;
        try
        {
            return WithSources(paths, ReferencesIn(document));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return SensitivePaths.All;
        }
    }

    private static string WithSources(string paths, List<(string Target, string Source)> references)
    {
        for (var round = 0; round < RenamesMax; round++)
        {
            var marked = SensitivePaths.Interpret(paths).Select(SensitivePaths.Fold).Distinct().ToList();
            if (marked.Contains(SensitivePaths.All)) return paths;
            if ((long)references.Count * marked.Count > ComparisonsMax) break;
            var sources = references.SelectMany(one => marked.Select(mark => SourceOf(one.Target, one.Source, mark))).OfType<string>();
            var added = SensitivePaths.Join(sources.Where(source => !marked.Exists(mark => SensitivePaths.Matches(source, mark))));
            if (added.Length == 0) return paths;
            paths = SensitivePaths.Union(paths, added);
        }

        return SensitivePaths.All;
    }

    // Returns the path that a mark has in the source of an argument, or null if the mark doesn't concern that argument.
    private static string? SourceOf(string target, string source, string mark)
    {
        if ($".{target}.".Contains($".{mark}.", StringComparison.Ordinal)) return source.Length > 0 ? source : SensitivePaths.All;
        for (var dot = mark.IndexOf('.', StringComparison.Ordinal); dot >= 0; dot = mark.IndexOf('.', dot + 1))
        {
            if (SensitivePaths.Matches(target, mark[..dot])) return SensitivePaths.PathOf(source, mark[(dot + 1)..]);
        }

        return null;
    }

    // Returns the folded path of each argument that has a reference, and the folded path of the member that it refers to.
    private static List<(string Target, string Source)> ReferencesIn(ReadOnlySpan<byte> document)
    {
        var reader = new Utf8JsonReader(document, new JsonReaderOptions { MaxDepth = int.MaxValue });
        var (names, references) = (new List<string>(), new List<(string, string)>());
        while (reader.Read())
        {
            switch (reader.TokenType)
            {
                case JsonTokenType.StartObject or JsonTokenType.StartArray: names.Add(""); break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray: names.RemoveAt(names.Count - 1); break;
                case JsonTokenType.PropertyName: names[^1] = reader.GetString()!; break;
                case JsonTokenType.String when names.FindIndex(static name => name is "arguments" or "input") is >= 0 and var index:
                    var target = names.Skip(index + 1).Where(static name => name.Length > 0).Aggregate("", SensitivePaths.PathOf);
                    references.AddRange(Reference().Matches(reader.GetString()!).Select(
                        match => (SensitivePaths.Fold(target), SensitivePaths.Fold(SensitivePaths.Simplify(match.Groups[1].Value)))));
                    break;
            }
        }

        return [.. references.Distinct()];
    }

    // A hyphen ends a name within an expression, but not outside of one. A name with a hyphen is therefore treated as unknown.
    [GeneratedRegex(@"\$(?:INPUT|ITEM|OUTPUT\[[^\]]*\])((?>(?:\.\w+|\[\d+\])*)(?![-\[(])|)")]
    private static partial Regex Reference();
}
