using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using static Swim.Cli.Schema.SchemaBuilder;

namespace Swim.Cli.Schema;

/// <summary>
/// The part of the workflow JSON Schema that describes tool names, and the arguments of the built-in tools in <see cref="ToolCatalog"/>.
/// </summary>
internal static class ToolSchema
{
    /// <summary>
    /// The pattern for the name of a pool, handler or capability. It allows any non-ASCII character, because not all validators support
    /// Unicode letter classes.
    /// </summary>
    public const string NamePattern = @"[A-Za-z0-9_.\u00aa-\uffff-]{1,64}";

    private static readonly Dictionary<string, string> Descriptions = new(StringComparer.Ordinal)
    {
        ["value"] = "The output: any value.",
        ["values"] = "What is added or joined.",
        ["separator"] = "Stands between the values.",
        ["ms"] = "How many milliseconds to wait.",
        ["message"] = "The message of the error.",
        ["code"] = "The code of the error.",
        ["retryable"] = "False ends the task without further attempts.",
        ["argv"] = "The program and its arguments. No shell reads them.",
        ["stdin"] = "The program's standard input.",
        ["env"] = "Its environment variables.",
        ["cwd"] = "Its working directory.",
        ["output"] = "json reads stdout as JSON, into json of the output.",
        ["url"] = "An http or https address.",
        ["headers"] = "Headers of the request.",
        ["body"] = "A string is sent as text, any other value as JSON.",
    };

    public static JsonObject Name => AnyOf(
        Exactly([.. ToolCatalog.Names]),
        Text($@"^({NamePattern}:{NamePattern}|mcp/{NamePattern}:[^\s:]+)$").With(
            "not", Text($"^({string.Join('|', BuiltInPools.Select(AnyCase))}):")));

    /// <summary>One conditional rule for each built-in tool, which validates the arguments of the tasks that call it.</summary>
    public static IEnumerable<JsonObject> Arguments =>
        ToolCatalog.Names.Select(static tool => If(HasTool(tool), Has("arguments", SchemaOf(ToolCatalog.Find(tool)!.Parameters))));

    private static IEnumerable<string> BuiltInPools => ToolCatalog.Names.Select(static tool => tool.Split(':')[0]).Distinct();

    private static JsonObject NumberAsText => Text(@"^(\$|\s*-?[0-9][0-9.eE+-]*\s*$)");

    public static JsonObject HasTool(string tool) => Has("tool", new JsonObject { ["const"] = tool });

    private static JsonObject SchemaOf(IReadOnlyList<ToolParameter> parameters) => OfType("object")
        .With("properties", new JsonObject(parameters.Select(static parameter =>
            KeyValuePair.Create(parameter.Name, (JsonNode?)SchemaOf(parameter.Type).With("description", Descriptions[parameter.Name])))))
        .With("required", Array(parameters.Where(static parameter => parameter.IsRequired).Select(static parameter => parameter.Name)))
        .With("additionalProperties", false);

    private static JsonObject SchemaOf(ArgumentType type) => type switch
    {
        ArgumentType.Text => OfType("string", "number", "boolean"),
        ArgumentType.Address => Text($@"^\s*{AnyCase("https")}?:|\$|^$"),
        ArgumentType.Boolean => Bool.Or(Reference),
        ArgumentType.Number => OfType("number").Or(NumberAsText),
        ArgumentType.Milliseconds => Integer(0, (long)WorkflowLimits.TimeoutMax.TotalMilliseconds).Or(NumberAsText),
        ArgumentType.List => OfType("array").Or(Reference),
        ArgumentType.NumberList => List(SchemaOf(ArgumentType.Number)).Or(Reference),
        ArgumentType.TextList => List(SchemaOf(ArgumentType.Text)).With("minItems", 1).Or(Reference),
        ArgumentType.TextMap => OfType("object").With("additionalProperties", SchemaOf(ArgumentType.Text)).Or(Reference),
        _ => [],
    };
}
