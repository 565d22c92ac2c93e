using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

/// <summary>
/// JSON for tests: words need no quotes, and other strings stand in backticks. <c>echo(x)</c>, <c>after(ms, x)</c> and <c>fail()</c> are
/// a tool with its arguments.
/// </summary>
internal static partial class Loose
{
    public static string Json(string loose) => Token().Replace(loose, static match => match.Value switch
    {
        "true" or "false" or "null" => match.Value,
        "echo(" => """ "tool":"builtin:echo","arguments":{"value": """,
        "fail(" => """ "tool":"builtin:fail","arguments":{"message":"no" """,
        ")" => "}",
        ['`', .. var text, '`'] => JsonSerializer.Serialize(text),
        [.., ','] => $$""" "tool":"builtin:delay","arguments":{"ms":{{Json(match.Groups[1].Value)}},"value": """,
        var word => JsonSerializer.Serialize(word),
    });

    public static DocumentNode Tree(string loose) => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(Json(loose))).Root!;

    public static byte[] Bytes(string loose) => loose.Length == 0 ? [] : CanonicalJson.Write(Tree(loose));

    public static WorkflowReading Read(string loose) =>
        WorkflowReader.Read(Tree(loose), new ReaderOptions { AllowShell = true, RetentionAbove = TimeSpan.Zero });

    public static byte[] Canonical(string loose)
    {
        var reading = Read(loose);
        Assert.True(reading.TryGet(out var definition), string.Join('\n', reading.Errors));
        return CanonicalWorkflow.Write(definition);
    }

    public static void Equal(string loose, ReadOnlyMemory<byte> json) =>
        Assert.Equal(Encoding.UTF8.GetString(Bytes(loose)), Encoding.UTF8.GetString(json.Span));

    [GeneratedRegex(@"`[^`]*`|after\(([^,]+),|(?:echo|fail)\(|\)|\$[A-Z]+(?:\[[\w-]+\]|\.\w+)*|\d*[A-Za-z%][\w-]*")]
    private static partial Regex Token();
}
