namespace Swim.Benchmarks;

/// <summary>The workflows of <see cref="FlowBenchmark"/>. The output of each is a sum to which all its elements add.</summary>
internal static class FlowDocuments
{
    private const string Sum = "${{ sum($OUTPUT[all]) }}";

    public static Case Approval { get; } = Of(1, "$OUTPUT[w]", "{'id':'w','wait_for':{'event':'answer','timeout':'1d'}}");

    public static Case Loop(int size) => Each(size, Echo("'$ITEM'"));

    public static Case Waits(int size) => Each(size, "'wait_for':{'event':'answer-$INDEX','timeout':'1d'}");

    public static Case Children(int size) =>
        Each(size, $"'input':'$ITEM','run':{{'output':'$OUTPUT[t]','tasks':[{{'id':'t',{Echo("'$INPUT'")}}}]}}");

    public static Case FanIn(int size) => Of(
        size, Sum, Join(size, static at => $"{{'id':'t{at}',{Echo($"{at}")}}}"),
        $"{{'id':'all','run_if':'none_failed','when':'$OUTPUT[t0] == 0',{Echo($"[{Join(size, static at => $"'$OUTPUT[t{at}]'")}]")}}}");

    public static Case Chain(int size) => Of(size, $"$OUTPUT[t{size - 1}]", Join(size, Link));

    private static string Link(int at) => at == 0
        ? $"{{'id':'t0',{Echo("0")}}}"
        : $"{{'id':'t{at}','when':'$OUTPUT[t{at - 1}] >= 0',{Echo($"'${{{{ $OUTPUT[t{at - 1}] + {at} }}}}'")}}}";

    private static Case Each(int size, string action) => Of(
        size, Sum, $"{{'id':'list',{Echo($"[{Join(size, static at => $"{at}")}]")}}}",
        $"{{'id':'all','foreach':'$OUTPUT[list]',{action}}}");

    private static string Echo(string value) => $"'tool':'builtin:echo','arguments':{{'value':{value}}}";

    private static string Join(int count, Func<int, string> write) => string.Join(',', Enumerable.Range(0, count).Select(write));

    private static Case Of(int size, string output, params string[] tasks) =>
        new($"{{'output':'{output}','tasks':[{string.Join(',', tasks)}]}}".Replace('\'', '"'), size * (size - 1) / 2);

    /// <summary>A document, and the output that it must give.</summary>
    internal sealed record Case(string Document, int Output);
}
