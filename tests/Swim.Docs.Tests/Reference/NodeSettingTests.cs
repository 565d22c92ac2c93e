using System.Text.RegularExpressions;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Docs.Tests.Reference;

/// <summary>
/// The help and the reference come from <see cref="NodeSettings.All"/>, but IntelliSense shows the XML comments of
/// <see cref="NodeOptions"/>. The two use different notations, such as <c>24h</c> and "24 hours", so this test compares their facts.
/// </summary>
public sealed partial class NodeSettingTests
{
    [Fact]
    public void The_help_and_the_XML_comments_state_the_same_defaults_and_limits() =>
        Assert.Empty(NodeSettingRows.Descriptions().SelectMany(static setting => FindDifferences(setting.Text, setting.Property)));

    // The remarks may have details that the help leaves out.
    private static IEnumerable<string> FindDifferences(string help, OptionProperty property)
    {
        var source = property.FindSource();
        var (summary, remarks) = (source.Xml("summary"), source.Xml("remarks"));
        var comment = $"{summary} {remarks}";
        // The type's own summary says this for all of its properties.
        if (property.Name.StartsWith("node.Forgetting.", StringComparison.Ordinal)) comment += " The same on every node.";

        foreach (var fact in FactsOf(help).Except(FactsOf(comment))) yield return $"The comment of {property.Name} lacks '{fact}'.";
        foreach (var fact in FactsOf(summary!).Except(FactsOf(help))) yield return $"The help for {property.Name} lacks '{fact}'.";
    }

    private static IEnumerable<string> FactsOf(string text) => Facts().Matches(text)
        .Select(static fact => fact.Value is "zero" or "Zero" ? "0" : fact.Value.Replace(",", "", StringComparison.Ordinal));

    [GeneratedRegex(@"\b(\d+([.,]\d+)*|[zZ]ero|every node)")]
    private static partial Regex Facts();
}
