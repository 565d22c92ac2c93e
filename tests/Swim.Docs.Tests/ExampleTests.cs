using Swim.Core.Tests.Tidy;
using Xunit;

namespace Swim.Docs.Tests;

/// <summary>Every C# example in Markdown files and XML comments compiles. tests/doc-examples/README.md has the rules.</summary>
public sealed class ExampleTests
{
    private static readonly Dictionary<string, Page> Pages = Page.WithExamples().ToDictionary(static page => page.Path);

    public static TheoryData<string> Paths => [.. Pages.Keys];

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_examples_compile(string path)
    {
        var errors = await ExampleCompiler.FindErrorsAsync(Pages[path]);

        Assert.True(errors.Count == 0, $"{string.Join('\n', errors)}\nDeclare what the examples assume in {Pages[path].SupportPath}.");
    }

    [Fact]
    public void Every_support_file_belongs_to_a_page_with_examples()
    {
        var used = Pages.Values.Select(static page => page.SupportPath).Append(ExampleCompiler.PreludePath);

        Assert.Empty(Repository.Files(Page.SupportFolder, ".cs").Select(static path => path.Replace('\\', '/')).Except(used));
    }
}
