using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>These pages quote the samples and the recipes in some tests, which are compiled and run. So their C# stays right.</summary>
public sealed class ShopQuotesTests
{
    private const string Recipes = "tests/Swim.Application.Tests/Outbox/GuideRecipeTests.cs";
    private const string ScheduleRecipes = "tests/Swim.Application.Tests/Schedules/RunTimeScheduleTests.cs";

    private static readonly string[] Files =
        ["App/Program.cs", "App/Orders.cs", "App/OrderTasks.cs", "App/ShopDb.cs", "Tests/CheckoutTests.cs"];

    [Theory]
    [InlineData("docs/guide/quickstart.md")]
    [InlineData("docs/guide/outbox.md")]
    [InlineData("docs/guide/schedules.md")]
    public void Each_line_of_code_is_in_the_shop(string page)
    {
        var shop = Files.SelectMany(static file => LinesOf(Repository.Read($"samples/shop/{file}"))).ToHashSet();
        shop.UnionWith(LinesOf(Repository.Read(Recipes)));
        shop.UnionWith(LinesOf(Repository.Read(ScheduleRecipes)));

        var quoted = Repository.Read(page).Split("```csharp")[1..].SelectMany(static block => LinesOf(block.Split("```")[0])).ToList();

        Assert.NotEmpty(quoted);
        Assert.Empty(quoted.Except(shop));
    }

    [Theory]
    [InlineData("README.md", "samples/shop/App")]
    [InlineData("docs/guide/recipes.md", "samples/recipes")]
    public void Each_line_of_a_workflow_method_is_in_its_sample(string page, string folder)
    {
        var sample = Repository.Files(folder, ".cs").SelectMany(static file => LinesOf(Repository.Read(file)));

        var quoted = Repository.Read(page).Split("```csharp\n")[1..].SelectMany(static block => LinesOf(block.Split("```")[0])).ToList();

        Assert.NotEmpty(quoted);
        Assert.Empty(quoted.Except(sample));
    }

    private static IEnumerable<string> LinesOf(string code) => code.Split('\n').Select(static line => line.Trim().TrimEnd(';'))
        .Where(static line => line.Length > 0 && !line.StartsWith("//", StringComparison.Ordinal));
}
