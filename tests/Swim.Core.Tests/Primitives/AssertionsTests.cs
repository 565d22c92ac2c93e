using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Primitives;

public sealed class AssertionsTests
{
    [Fact]
    public void Tests_run_with_assertions() => Assert.True(Assertions.Enabled);

    [Fact]
    public void A_failed_assertion_names_its_rule()
    {
        var error = Assert.Throws<InvariantException>(static () => Assertions.Check(false, "a dispatch follows its claim"));

        Assert.Equal("Invariant broken: the assertion that a dispatch follows its claim.", error.Message);
    }

    [Fact]
    public void No_shipped_project_enables_assertions() => Assert.DoesNotContain(
        Tidy.Repository.Files("src", ".cs", ".csproj", ".props").Where(static file => !file.EndsWith("/Assertions.cs", StringComparison.Ordinal)),
        static file => Tidy.Repository.Read(file) is var text
            && (text.Contains(Assertions.SwitchName, StringComparison.Ordinal) || text.Contains("Assertions.SwitchName", StringComparison.Ordinal)));
}
