using System.Runtime.CompilerServices;
using System.Text.Json;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>The body of an iterator or a query runs while the result is written.</summary>
public sealed class SequenceTests
{
    private static readonly string[] Texts = ["1", "x"];

    private static readonly Dictionary<string, Delegate> Handlers = new()
    {
        ["iterator"] = static () => Files(new IOException()),
        ["own"] = static () => Files(new TaskFailedException("AWAY", "The share is away.")),
        ["unsupported"] = static () => Files(new NotSupportedException()),
        ["nested"] = static object () => new Box<Dictionary<int, object[]>>(new() { [1] = [Texts, Files(new IOException())] }),
        ["result"] = static () => TaskResult.Of(Files(new IOException())),
        ["query"] = static () => Task.FromResult(Texts.Select(int.Parse)),
        ["parsing"] = static () => Texts.Select(static text => JsonSerializer.Deserialize<int>(text)),
        ["stream"] = static () => CountAsync(new TimeoutException()),
        ["getter"] = static () => Texts.Select(static text => new Odd(text)),
        ["type"] = static () => Texts.Select(static text => text.GetType()),
        ["endless"] = static () => Enumerable.InfiniteSequence(0L, 1),
    };

    [Theory]
    [InlineData("iterator", "IOException", false)]
    [InlineData("own", "AWAY", false)]
    [InlineData("unsupported", "NotSupportedException", false)]
    [InlineData("nested", "IOException", false)]
    [InlineData("result", "IOException", false)]
    [InlineData("query", "FormatException", false)]
    [InlineData("parsing", "JsonException", false)]
    [InlineData("stream", "TimeoutException", false)]
    [InlineData("getter", "INVALID_RESULT", true)]
    [InlineData("type", "INVALID_RESULT", true)]
    [InlineData("endless", "RESULT_TOO_LARGE", true)]
    public async Task Only_what_a_sequence_throws_is_the_error_of_the_handler(string handler, string code, bool isPermanent)
    {
        using var rig = new ValueRig(swim => swim.AddTask("a:b", Handlers[handler]));

        var failure = (await rig.RunAsync("a:b")).Failure;

        Assert.Equal((code, isPermanent), (failure.Code, failure.Permanent));
    }

    [Fact]
    public async Task An_asynchronous_sequence_is_a_list()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static () => CountAsync(null)));

        Assert.Equal("[1,2]", await rig.OutputAsync("a:b"));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "[\"1\",\"x\"]")]
    public async Task A_stop_reaches_a_sequence_that_asks_for_it_and_spoils_no_other_result(bool asks, string output)
    {
        using var stop = new CancellationTokenSource();
        using var rig = new ValueRig(swim => swim.AddTask("a:b", object () =>
        {
            stop.Cancel();
            return asks ? CountAsync(null) : Texts;
        }));

        var end = await rig.RunAsync("a:b", stop: stop.Token);

        Assert.Equal((asks, output), (end.Stopped, end.OutputJson));
    }

    private static IEnumerable<Box<string>> Files(Exception fault)
    {
        yield return new("a.csv");
        throw fault;
    }

    private static async IAsyncEnumerable<int> CountAsync(Exception? fault, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        yield return 1;
        await Task.Delay(1, cancel);
        yield return fault is null ? 2 : throw fault;
    }

    private sealed record Odd(string Text)
    {
        public int Number => int.Parse(Text, System.Globalization.CultureInfo.InvariantCulture);
    }
}
