using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Swim.Node;
using Swim.Node.Configuration;

namespace Swim.Docs.Tests.Reference;

/// <summary>Creates the rows for the node's options from the help text and the notes in <see cref="NodeSettings.All"/>.</summary>
internal static partial class NodeSettingRows
{
    // Every setting accepts at least one of these as a value that differs from its default.
    private static readonly string[] SampleValues = ["7", "7s", "true", "false", "hybrid", "10.0.0.0/8", "debug", "json"];

    private static readonly Dictionary<string, OptionProperty> Defaults =
        Properties(new NodeOptions()).ToDictionary(static property => property.Name);

    public static IEnumerable<string[]> Create()
    {
        var list = Declaration.Find<PropertyDeclarationSyntax>($@"class {nameof(NodeSettings)}\b")
            .Single(static property => property.Identifier.Text == nameof(NodeSettings.All)).Initializer!.Value;
        return NodeSettings.All.Zip(((CollectionExpressionSyntax)list).Elements, static (setting, node) => Row(setting, new(node)));
    }

    /// <summary>Returns each setting's default and description, with the property that it sets.</summary>
    public static IEnumerable<(string Text, OptionProperty Property)> Descriptions() =>
        NodeSettings.All.Zip(Create(), static (setting, row) => (string.Join(' ', row[^2..]), PropertySetBy(setting)));

    /// <summary>Returns the node's options that no setting can change.</summary>
    public static IEnumerable<OptionProperty> CodeOnly() => OptionProperty.Of(new SwimNodeOptions(), "o.").Concat(Defaults.Values).ExceptBy(
        NodeSettings.All.SelectMany(static setting => new[] { CodeNameOf(setting), PropertySetBy(setting).Name }),
        static property => property.Name);

    private static string[] Row(NodeSetting setting, Declaration source)
    {
        var help = Flag().Replace(HelpText.ToMarkdown(setting.Help), static flag =>
            NodeSettings.All.FirstOrDefault(other => other.Option == flag.Value) is { } named ? SettingNames.KeyOf(named) : flag.Value);
        var parts = help.Split(" Default: ");
        var value = DefaultValue.Format(SettingNames.KeyOf(setting), PropertySetBy(setting).Value);
        if (parts is [_, var explained])
        {
            if (value != DefaultValue.None && !explained.StartsWith(value, StringComparison.Ordinal))
                throw source.Error($"the help must give the actual default, {value}");
            value = char.ToUpperInvariant(explained[0]) + explained[1..^1];
        }

        var flag = $"{setting.Option} {setting.ValueName}".Trim();
        return
        [
            $"`{SettingNames.KeyOf(setting)}`", $"`{CodeNameOf(setting)}`", $"`{setting.Variable}`<br>`{flag}`", value,
            source.Describe(parts[0]),
        ];
    }

    private static string CodeNameOf(NodeSetting setting) =>
        typeof(SwimNodeOptions).GetProperty(SettingNames.KeyOf(setting)) is { } found ? $"o.{found.Name}" : PropertySetBy(setting).Name;

    // A setting doesn't name its property, so apply it and see which property changes.
    private static OptionProperty PropertySetBy(NodeSetting setting) =>
        SampleValues.Select(value => setting.Apply(new NodeOptions(), value, out _)).OfType<NodeOptions>().SelectMany(Properties)
            .Where(static property => DefaultValue.Text(property.Value) != DefaultValue.Text(Defaults[property.Name].Value))
            .Select(static property => Defaults[property.Name]).FirstOrDefault()
        ?? throw new FormatException($"Add a value for {setting.Option} to {nameof(NodeSettingRows)}.{nameof(SampleValues)}.");

    private static IEnumerable<OptionProperty> Properties(NodeOptions options) => OptionProperty.Of(options, "node.")
        .Where(static property => property.Name != "node.Forgetting").Concat(OptionProperty.Of(options.Forgetting, "node.Forgetting."));

    [GeneratedRegex("(?<=`)--[a-z-]+(?=`)")]
    private static partial Regex Flag();
}
