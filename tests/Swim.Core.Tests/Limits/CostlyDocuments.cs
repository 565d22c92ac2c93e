using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Tests.Limits;

/// <summary>A document and its input as JSON, how many events it is sent, and a part of the message that refuses it.</summary>
internal sealed record Costly(string Document, string Input = "", int Events = 0, string Refusal = "");

/// <summary>
/// Documents within the limits in which two sizes multiply. The seed draws each size between half of a limit and the limit.
/// </summary>
internal sealed class CostlyDocuments(ulong seed)
{
    private const string Heavy = "range(900).map(i, range(300).size()).size()";

    private readonly Prng _prng = new(seed);

    /// <summary>Those that are accepted.</summary>
    public static Dictionary<string, Func<CostlyDocuments, Costly>> ToRun { get; } = new()
    {
        ["a large value against a long exclude"] = static one => one.LongExclude(),
        ["an exclude that names many sets of lists"] = static one => one.MixedExclude(),
        ["many references into a wide input"] = static one => one.WideInput(""),
        ["the same with control flow"] = static one => one.WideInput(""" "when":"true", """),
        ["many tasks that read a large input"] = static one => one.ManyReaders("$INPUT[0]"),
        ["many tasks that take all of it"] = static one => one.ManyReaders("$INPUT"),
        ["references that alternate between large outputs"] = static one => one.AlternatingOutputs(),
        ["many heavy conditions"] = static one => one.Many(20_000, $$""" "when":"{{Heavy}} < 0", {{Echo("1")}}"""),
        ["many waits with heavy names"] = static one => one.Many(2_000, $$""" "wait_for":{"event":"e{{Formula(Heavy)}}"}"""),
        ["many loops that are too large"] = static one =>
            one.Many(5_000, $$""" "foreach":"$INPUT", {{Echo("1")}}""") with { Input = one.Numbers() },
        ["many handlers after many tasks"] = static one => one.ManyHandlers(),
        ["the longest chain after a failure"] = static one =>
            new(one.Chain(first: """ "tool":"builtin:fail","arguments":{"message":"no"}""")),
        ["many events for many waits"] = static one => one.ManyEvents(),
        ["loops in loops"] = static one => one.Nested(),
    };

    /// <summary>Those that only the reader sees.</summary>
    public static Dictionary<string, Func<CostlyDocuments, Costly>> ToRead { get; } = new()
    {
        ["the longest cycle"] = static one => new(one.Chain(first: $$""" "depends_on":["t9"], {{Echo("1")}}"""), Refusal: "cycle"),
        ["paths that lead to paths"] = static one => one.HandedOn() with { Refusal = "cycle" },
        ["long defaults for many tasks"] = static one => one.LongDefaults() with { Refusal = "repeats too much" },
        ["many unknown names among many similar ones"] = static one => one.UnknownNames(inGroup: false),
        ["the same inside a group"] = static one => one.UnknownNames(inGroup: true),
        ["many unknown fields"] = static one =>
            new($$"""{{{Join(one.Near(900_000), static n => $"\"field_{n}\":1")}}}""", Refusal: "has no field"),
        ["a text full of foreign placeholders"] = static one => one.Placeholders(),
    };

    private static string Join(int count, Func<int, string> item, string between = ",") =>
        string.Join(between, Enumerable.Range(0, count).Select(item));

    private static string Formula(string text) => "${{ " + text + " }}";

    private static string Echo(string json) => $$""" "tool":"builtin:echo","arguments":{"value":{{json}}}""";

    private static string Tasks(int count, Func<int, string> fields, string id = "t") =>
        Join(count, n => $$"""{"id":"{{id}}{{n}}",{{fields(n)}}}""");

    private static Costly Of(string tasks, string more = "") => new($$"""{{{more}}"tasks":[{{tasks}}]}""");

    private int Near(int limit) => limit - _prng.Next((limit / 2) + 1);

    private string Numbers() => $"[{Join(Near(DocumentLimits.JsonNodesMax - 1), static n => $"{n % 1_000}")}]";

    private Costly Many(int count, string fields) => Of(Tasks(Near(count), _ => fields));

    private Costly ManyReaders(string reference) => Many(20_000, Echo($"\"{reference}\"")) with { Input = Numbers() };

    private Costly LongExclude() => Many(1, $$"""
        "matrix":{"a":"{{Formula($"[range({Near(300_000)})]")}}",
        "exclude":[{{Join(Near(100_000), static n => $"{{\"a\":{n}}}")}}]}, {{Echo("1")}}
        """);

    private Costly MixedExclude()
    {
        static IEnumerable<int> Axes(int set) => Enumerable.Range(0, 16).Where(axis => ((set + 1) >> axis & 1) == 1);
        static string Entry(int set) => $"{{{string.Join(',', Axes(set).Select(axis => $"\"a{axis}\":1"))}}}";
        return Many(1,
            $$""" "matrix":{{{Join(16, static axis => $"\"a{axis}\":[0,1]")}},"exclude":[{{Join(Near(20_000), Entry)}}]}, {{Echo("1")}}""");
    }

    private Costly WideInput(string fields)
    {
        var width = Near(400_000);
        var references = Join(Near(100_000), n => $"\"$INPUT.k{width - 1 - n}\"");
        return Many(1, fields + Echo($"[{references}]")) with { Input = $"{{{Join(width, static n => $"\"k{n}\":1")}}}" };
    }

    private Costly AlternatingOutputs()
    {
        var count = Near(24);
        var references = Join(Near(100_000), n => $"\"$OUTPUT[t{n % count}][0]\"");
        return Of($$"""{{Tasks(count, static n => Echo($"[{n},\"$INPUT\"]"))}},{"id":"last",{{Echo($"[{references}]")}}}""") with
        {
            Input = $"\"{new string('x', 1_900_000)}\"",
        };
    }

    private string Chain(string first) =>
        Of(Tasks(Near(WorkflowLimits.TasksMax), n => n == 0 ? first : $$""" "depends_on":["t{{n - 1}}"], {{Echo("1")}}""")).Document;

    private Costly ManyHandlers()
    {
        var count = Near(WorkflowLimits.TasksMax / 2);
        var main = Tasks(count, static n =>
            n == 0 ? """ "tool":"flow:fail","arguments":{"message":"no"}""" : $$""" "depends_on":["t0"], {{Echo("1")}}""");
        return Of(main, $$""" "on_failure":[{{Tasks(count, static _ => $$""" "when":"false", {{Echo("1")}}""", "h")}}],""");
    }

    private Costly ManyEvents()
    {
        var waits = Tasks(Near(10_000), static _ => """ "depends_on":["first"],"wait_for":{"event":"e"}""");
        return Of($$$"""{"id":"first","wait_for":{"delay":"1s"}},{{{waits}}}""") with { Events = Near(20_000) };
    }

    private Costly Nested()
    {
        var fields = Echo("1");
        for (var depth = 1; depth < WorkflowLimits.NestingMax; depth++)
            fields = $$""" "foreach":[{{Join(Near(16), static n => $"{n}")}}],"tasks":[{"id":"in{{depth}}",{{fields}}}]""";
        return Many(1, fields);
    }

    // Each step of the path leads to the same path again.
    private Costly HandedOn()
    {
        var path = Join(Near(64), static _ => ".a", "");
        return Of(Tasks(2, n => Echo($$"""{"a":"$OUTPUT[t{{1 - n}}]{{(n == 0 ? path : "")}}"}""")));
    }

    private Costly LongDefaults() => Of(
        Tasks(Near(WorkflowLimits.TasksMax), static _ => Echo("1")),
            $$""" "defaults":{"priority":"{{new string('-', Near(4_000_000))}}high"},""");

    private Costly UnknownNames(bool inGroup)
    {
        var stem = new string('n', 30);
        var output = Join(Near(200_000), n => $"\"$OUTPUT[{stem}x{n}]\"");
        var body = $$""" "output":[{{output}}],"tasks":[{{Tasks(1_000, static _ => Echo("1"), stem)}}]""";
        return (inGroup ? Many(1, body) : new($"{{{body}}}")) with { Refusal = "which is not in the document" };
    }

    private Costly Placeholders() =>
        Many(1, Echo($"\"{Join(Near(2_000_000), static n => n % 1_000 == 0 ? "$INPUT " : "${{a}}", "")}\"")) with
        {
            Refusal = "repeats too much",
        };
}
