using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Reads the fields that the configuration files for elastic pools and for MCP servers have in common, such as a program's command and
/// environment. Error messages never show a value, because it may be a secret.
/// </summary>
/// <param name="context">Collects the errors.</param>
/// <param name="textOf">Returns the value of a string node, for example with variables expanded.</param>
internal sealed class EntryReader(ReadingContext context, Func<LocatedNode, string> textOf)
{
    /// <summary>Returns the members of an object field, or none if the field is missing.</summary>
    public IEnumerable<(string Name, LocatedNode Key, LocatedNode Value)> ReadMembers(ObjectFields fields, string name)
    {
        if (!fields.TryGet(name, out var field)) return [];
        if (field.Kind != DocumentKind.Map)
            context.Invalid(field, $"'{name}' must be an object, and this is {field.Node.Describe()}: write each entry as NAME: VALUE.");
        return field.Node.Members.Select(member => (member.Name, field.NameOf(member), field.Member(member)));
    }

    public void CheckName(string name, LocatedNode key)
    {
        if (!WorkerTool.IsName(name)) context.Invalid(key, $"'{DocumentPath.Shorten(name)}' cannot be a name: use {WorkerTool.NameRule}.");
    }

    public ProgramSettings ReadProgram(ObjectFields fields)
    {
        var command = ReadStrings(fields, "command") ?? [];
        if (command is [] or ["", ..]) context.Invalid(fields.Location, "'command' is missing: name the program to start.");
        return new ProgramSettings(
            [.. command, .. ReadStrings(fields, "args") ?? []], ReadPairs(fields, "env"), ReadString(fields, "cwd") ?? ".");
    }

    public string? ReadString(ObjectFields fields, string name) => fields.TryGet(name, out var field) ? ReadString(field) : null;

    /// <summary>Reads a list of strings, or a single string as a list of one. Returns null if the field is missing.</summary>
    public List<string>? ReadStrings(ObjectFields fields, string name)
    {
        if (!fields.TryGet(name, out var field)) return null;
        return field.Kind == DocumentKind.List
            ? [.. field.Node.Items.Select((_, index) => ReadString(field.Item(index)))]
            : [ReadString(field)];
    }

    public Dictionary<string, string> ReadPairs(ObjectFields fields, string name)
    {
        var members = ReadMembers(fields, name).ToList();
        foreach (var member in members.Where(static member => member.Name.Length == 0 || member.Name.AsSpan().ContainsAny("=\0 ")))
            context.Invalid(member.Key, $"A name in '{name}' cannot be empty, or hold a space or '=': write NAME: VALUE.");
        return members.ToDictionary(static member => member.Name, member => ReadString(member.Value));
    }

    private string ReadString(LocatedNode node)
    {
        if (node.Kind is DocumentKind.List or DocumentKind.Map or DocumentKind.Null)
            context.Invalid(node, $"This must be a string, and it is {node.Node.Describe()}: put it in quotes.");
        if (node.Node.Written.Contains('\0', StringComparison.Ordinal)) context.Invalid(node, "This has a zero character: remove it.");
        return node.Kind switch
        {
            DocumentKind.Text => textOf(node),
            DocumentKind.Number => node.Node.Written,
            _ => node.Node.IsTrue ? "true" : "false",
        };
    }
}
