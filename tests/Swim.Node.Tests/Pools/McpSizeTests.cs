using System.Text;
using Swim.Node.Mcp;
using Xunit;

namespace Swim.Node.Tests.Pools;

/// <summary>The limit holds for each message, however long the stream is.</summary>
[Trait("Speed", "Slow")]
public sealed class McpSizeTests
{
    private const int Max = McpTooLargeException.BytesMax;

    [Theory]
    [InlineData("\n\n", true)]
    [InlineData("\r\n\r\n", true)]
    [InlineData("\r\n", false)]
    [InlineData("\n", false)]
    [Trait("Speed", "Long")]
    public async Task Events_are_counted_apart_and_the_lines_of_one_together(string between, bool isRead)
    {
        var half = Encoding.ASCII.GetBytes($"data: {new string('x', Max / 2)}{between}");
        await using var body = new McpBodyStream(new MemoryStream([.. half, .. half]), hasEvents: true);
        var fault = await Record.ExceptionAsync(() => body.CopyToAsync(Stream.Null));
        Assert.Equal(isRead ? null : typeof(McpTooLargeException), fault?.GetType());
    }

    [Fact]
    public async Task A_long_line_is_cut_and_the_next_one_arrives()
    {
        var cuts = new List<string>();
        var text = Encoding.ASCII.GetBytes($"before\nstart{new string('x', Max + 100_000)}end\nafter\n");
        using var lines = new StreamReader(new McpLineStream(new MemoryStream(text), cuts.Add));
        Assert.Equal("before", await lines.ReadLineAsync());
        Assert.Equal(Max, (await lines.ReadLineAsync())!.Length);
        Assert.Equal("after", await lines.ReadLineAsync());
        Assert.Matches("^startx+end$", Assert.Single(cuts));
    }
}
