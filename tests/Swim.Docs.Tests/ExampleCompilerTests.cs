using Xunit;

namespace Swim.Docs.Tests;

[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class ExampleCompilerTests
{
    [Theory]
    [InlineData("await jobs.MissingAsync();", "2: CS1061")]
    [InlineData("using Swim.Missing;", "2: CS0234")]
    [InlineData("var count = 1;\n\npublic int Count() => \"one\";", "4: CS0029")]
    [InlineData("class Mailer { object Log() => logger; }", "2: CS0103")]
    [InlineData("class Mailer : IDisposable;", "2: CS0535")]
    [InlineData("var count = 1", "2: CS1002")]
    [InlineData("...", "2: CS1002")]
    [InlineData("public async Task RunAsync(WorkflowContext wf) => await Task.Delay(1);", "2: SWIM")]
    public async Task A_broken_example_fails_with_its_page_and_line(string code, string expected)
    {
        var errors = await ExampleCompiler.FindErrorsAsync(Markdown(code));

        Assert.Contains(errors, error => error.StartsWith($"page.md:{expected}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("page.md", "1. Step\n   ```csharp file Program.cs\n   Missing();\n   ```")]
    [InlineData("page.md", "> [!NOTE]\n> ```cs\n> Missing();\n> ```")]
    [InlineData("src/Library/Type.cs", "/// <example>\n/// <code>\n/// Missing&lt;int&gt;();\n/// </code>\n/// </example>")]
    [InlineData("src/Library/Type.cs", "/// <example>\n/// <code><![CDATA[\n/// Missing<int>();\n/// ]]></code></example>")]
    public async Task Examples_are_found_in_lists_alerts_and_XML_comments(string path, string text) =>
        Assert.StartsWith($"{path}:3: CS0103", Assert.Single(await ExampleCompiler.FindErrorsAsync(Page.Parse(path, text))));

    [Theory]
    [InlineData("if (args.Length > 0) return 1;", "int One() { return 1; }\nreturn;")]
    [InlineData("var builder = Host.CreateApplicationBuilder();", "builder.WebHost.UseKestrel();")]
    [InlineData("_ = new Order(Count());", "record Order(int Id);\npublic int Count() => 1;")]
    [InlineData("record Order(int Id);\n_ = new Order(1);", "record Order(string Id);\n_ = new Order(\"1\");")]
    public async Task Blocks_share_declarations_but_not_statements(string first, string second) =>
        Assert.Empty(await ExampleCompiler.FindErrorsAsync(Markdown(first, second)));

    private static Page Markdown(params string[] blocks) =>
        Page.Parse("page.md", string.Concat(blocks.Select(static code => $"```csharp\n{code}\n```\n")));
}
