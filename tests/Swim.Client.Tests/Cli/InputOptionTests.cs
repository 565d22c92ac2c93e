using System.Text;
using Swim.Client.Tests.Fakes;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary>What <c>--input</c> and the document's own file may be.</summary>
public sealed class InputOptionTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swim-").FullName;
    private FakeNode _node = null!;

    public async Task InitializeAsync() => _node = await FakeNode.StartAsync();

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("lines.yaml", "lines: 2\n", """{"lines":2}""")]
    [InlineData("lines.yml", "5", "5")]
    [InlineData("lines.yaml", "{\"lines\": 2}", """{"lines": 2}""")]
    [InlineData("lines", "# both\n- 1\n- 12345678901234567890123\n", "[1,12345678901234567890123]")]
    [InlineData("lines.json", " [1.10]\n", " [1.10]\n")]
    public async Task A_file_holds_JSON_or_YAML(string name, string text, string sent)
    {
        Assert.Equal((0, ""), await SubmitAsync("@" + Write(name, Encoding.UTF8.GetBytes(text))));
        Assert.Equal(sent, Assert.Single(_node.Answers.Submitted).InputJson);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public async Task Document_and_input_are_read_in_every_Unicode_encoding(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var document = Write("w.yaml", [.. encoding.GetPreamble(), .. encoding.GetBytes("name: Größe\r\n")]);
        var input = Write("i.json", [.. encoding.GetPreamble(), .. encoding.GetBytes("\"Größe\"")]);
        Assert.Equal((0, ""), await SubmitAsync("@" + input, document));
        var request = Assert.Single(_node.Answers.Submitted);
        Assert.Equal(("name: Größe\r\n", "\"Größe\""), (request.Document, request.InputJson));
    }

    [Fact]
    public async Task Standard_input_may_be_the_input()
    {
        var run = await CliRun.OfAsync("n: 1", "submit", Write("w.yaml", "name: x"u8), "-s", _node.Address.ToString(), "--input", "@-");
        Assert.Equal(0, run.ExitCode);
        Assert.Equal("""{"n":1}""", Assert.Single(_node.Answers.Submitted).InputJson);
    }

    [Theory]
    [InlineData("FOLDER/lines.json", "To read --input from a file, write @")]
    [InlineData("", "--input is empty")]
    [InlineData("{n:5}", ". Some shells remove the quotes")]
    [InlineData("{\"n\":5,}", "--input, line 1, column 8: This is not JSON: The JSON object contains a trailing comma")]
    [InlineData("@FOLDER/none.json", "none.json cannot be read: there is no such file.")]
    [InlineData("@FOLDER", "cannot be read: it is a directory")]
    [InlineData("@FOLDER/orders.csv", "orders.csv:1:1: This is not JSON")]
    [InlineData("@FOLDER/old.json", "old.json is not UTF-8 at line 1, column 4: save it as UTF-8")]
    [InlineData("@FOLDER/bad.yaml", "bad.yaml:2:1: This is not YAML: ")]
    [InlineData("@-", "Standard input cannot be both")]
    public async Task What_cannot_be_read_is_told_with_what_to_do(string given, string says)
    {
        Write("lines.json", "1"u8);
        Write("orders.csv", "id;price\n1;2,50\n"u8);
        Write("old.json", Encoding.Latin1.GetBytes("\"Größe\""));
        Write("bad.yaml", "a:\n\tb: 1\n"u8);
        var (exitCode, error) = await SubmitAsync(given.Replace("FOLDER", _folder, StringComparison.Ordinal));
        Assert.Equal(2, exitCode);
        Assert.Contains(says, error, StringComparison.Ordinal);
    }

    private async Task<(int ExitCode, string Error)> SubmitAsync(string input, string document = "-")
    {
        var run = await CliRun.OfAsync("name: x", "submit", document, "-s", _node.Address.ToString(), "--input", input);
        return (run.ExitCode, run.Error);
    }

    private string Write(string name, ReadOnlySpan<byte> bytes)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllBytes(path, bytes);
        return path;
    }
}
