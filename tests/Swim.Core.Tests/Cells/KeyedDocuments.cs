using System.Text.Json;
using Swim.Core.Primitives;

namespace Swim.Core.Tests.Cells;

/// <summary>Draws documents that differ in their concurrency keys and labels, of which many are odd or wrong.</summary>
internal sealed class KeyedDocuments(ulong seed)
{
    private static readonly string[] OddTexts =
    [
        "", " ", "42", "a\"b", "a\\b", "a\nb", "\u0085", "é", "日本", "😀", "\uFFFD", "a=b", "_", "a", "a.b", "{", "{{ x }}", "$", "$5",
        "${{ 1 }}", "${{ $INPUT.i }}", "${{ $RUN", "$INPUT.i", "$INPUT.none", "$$INPUT", "$OUTPUT[a]", "$SECRET[s]",
        "swim-key-placeholder", "\"swim-key-placeholder", "\"concurrency\":\"", new('k', 256), new('k', 257), new('é', 1_100),
    ];

    private static readonly string[] OddJson = ["7", "null", "true", "[]", "{}", "\"\\ud800\"", "\"\\u0024INPUT.i\"", "\"\\u0031\"", "\"a"];

    private static readonly string[] Forms =
    [
        """{"tasks":[{"id":"a","tool":"p:t"}]}""",
        """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":"$INPUT.i[0]"}}]}""",
        """{"tasks":[{"id":"a","tool":"p:t","arguments":{"i":"$INPUT.i"},"concurrency":@}],"output":"$OUTPUT[a]"}""",
        """{ "tasks": [ { "concurrency": { "max": 2, "key": @ }, "id": "a", "tool": "p:t", "rate": "5/s" } ] }""",
        """{"tasks":[{"id":"a","tool":"p:t","concurrency":[{"key":"h-$INPUT.i","max":3},{"key":@}]}]}""",
        """{"tasks":[{"id":"d","wait_for":{"delay":"$INPUT.i"}},{"id":"a","tool":"p:t","concurrency":@,"depends_on":["d"]}]}""",
        """{"tasks":[{"id":"a","tool":"p:t","concurrency":@},{"id":"b","tool":"p:t","concurrency":[@,@]}]}""",
        """{"tasks":[{"id":"a","tool":"p:t","arguments":{"concurrency":@,"labels":{"a":@}},"concurrency":@}]}""",
        """{"tasks":[{"id":"a","foreach":[1,2],"tool":"p:t","concurrency":@}]}""",
        """{"tasks":[{"id":"a","tool":"p:t","concurrency":@,"compensate":{"tool":"p:u"}}],"finally":[{"id":"f","tool":"p:t"}]}""",
        """{"defaults":{"concurrency":@},"tasks":[{"id":"a","tool":"p:t"},{"id":"b","tool":"p:t","concurrency":@}]}""",
        """{"labels":{"a":@,"a.b":@},"tasks":[{"id":"a","tool":"p:t","concurrency":@}]}""",
        """{"tasks":[{"id":"a","tool":"p:t","concurrency":@}],"labels":{@:@,@:"x"}}""",
        """{"tasks":[{"id":"a","tool":"workflows:t","replay":true}]}""",
        """{"tasks":[{"id":"a","concurrency":@,"tool":"p:t","depends_on":["none"]}]}""",
    ];

    private readonly Prng _prng = new(seed);

    public string OneOf(params string[] texts) => texts[_prng.Next(texts.Length)];

    public string Document() => OneOf(Forms).Split('@').Aggregate((head, tail) => head + Json() + tail);

    public Dictionary<string, string> Labels()
    {
        var labels = new Dictionary<string, string>();
        var isMany = _prng.Chance(30);
        for (var left = isMany ? 31 + _prng.Next(3) : _prng.Next(3); left > 0; left--)
            labels[isMany ? $"n{left}" : Text()] = isMany ? "" : Text();
        return labels;
    }

    private string Text() => _prng.Chance(300) ? OneOf(OddTexts) : $"k-{_prng.Next(100_000)}";

    private string Json() => _prng.Chance(50) ? OneOf(OddJson) : _prng.Chance(500) ? JsonSerializer.Serialize(Text()) : $"\"{Text()}\"";
}
