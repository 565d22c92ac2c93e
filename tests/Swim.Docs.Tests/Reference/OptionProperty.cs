using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Docs.Tests.Reference;

/// <summary>A public property of an options class, with its value.</summary>
/// <param name="Name">The name on the page, such as <c>node.Slots</c>.</param>
/// <param name="Property">The property.</param>
/// <param name="Value">The property's value.</param>
internal sealed partial record OptionProperty(string Name, PropertyInfo Property, object? Value)
{
    // Finding a type searches all sources, so it is done once for all of its properties.
    private static readonly ConcurrentDictionary<string, PropertyDeclarationSyntax[]> Declarations = new();

    public string Default => Value is null ? "`null`" : DefaultValue.Format(Name, Value);

    public static IEnumerable<OptionProperty> Of(object options, string prefix = "") =>
        options.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Select(property => new OptionProperty(prefix + property.Name, property, property.GetValue(options)));

    /// <summary>Returns the property's summary and remarks, without the sentences that the table's other columns make redundant.</summary>
    public string Describe()
    {
        var source = FindSource();
        var text = Redundant().Replace($"{source.Xml("summary")} {source.Xml("remarks")}", "").Trim();
        var hasLinks = source.Note("Links") is not null;
        text = PageReference().Replace(text, page => hasLinks ? "" : $" See [{page.Groups["file"]}](../{page.Groups["path"]}).");
        return source.Describe(char.ToUpperInvariant(text[0]) + text[1..]);
    }

    public Declaration FindSource()
    {
        var type = Property.DeclaringType!.Name;
        var properties = Declarations.GetOrAdd(
            type, static name => [.. Declaration.Find<PropertyDeclarationSyntax>($@"(class|record) {name}\b")]);
        return new(properties.Single(found =>
            found.Identifier.Text == Property.Name && ((TypeDeclarationSyntax)found.Parent!).Identifier.Text == type));
    }

    [GeneratedRegex(@"^Gets (or sets )?(a value indicating )?| The default is ([^.:]|:\d)+\.| The list is empty by default\."
        + @"| You can set \w+ options? only in code\.")]
    private static partial Regex Redundant();

    [GeneratedRegex(@" See docs/(?<path>\w+/(?<file>[\w-]+\.md)(#[\w-]+)?)\.")]
    private static partial Regex PageReference();
}
