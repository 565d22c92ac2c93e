using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;
using static Swim.Cli.Schema.Shapes;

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
    public const string Word = @"[A-Za-z0-9_.\u00aa-\uffff-]{1,64}";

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
        Text($@"^({Word}:{Word}|mcp/{Word}:[^\s:]+)$").With("not", Text($"^({string.Join('|', OwnPools.Select(AnyCase))}):")));

    /// <summary>One conditional rule for each built-in tool, which validates the arguments of the tasks that call it.</summary>
    public static IEnumerable<JsonObject> Arguments =>
        ToolCatalog.Names.Select(static tool => If(Is(tool), Has("arguments", ShapeOf(ToolCatalog.Find(tool)!.Parameters))));

    private static IEnumerable<string> OwnPools => ToolCatalog.Names.Select(static tool => tool.Split(':')[0]).Distinct();

    private static JsonObject NumberAsText => Text(@"^(\$|\s*-?[0-9][0-9.eE+-]*\s*$)");

    public static JsonObject Is(string tool) => Has("tool", new JsonObject { ["const"] = tool });

    private static JsonObject ShapeOf(IReadOnlyList<ToolParameter> all) => Of("object")
        .With("properties", new JsonObject(all.Select(static one =>
            KeyValuePair.Create(one.Name, (JsonNode?)ShapeOf(one.Type).With("description", Descriptions[one.Name])))))
        .With("required", Array(all.Where(static one => one.IsRequired).Select(static one => one.Name)))
        .With("additionalProperties", false);

    private static JsonObject ShapeOf(ArgumentType type) => type switch
    {
        ArgumentType.Text => Of("string", "number", "boolean"),
        ArgumentType.Address => Text($@"^\s*{AnyCase("https")}?:|\$|^$"),
        ArgumentType.Boolean => Truth.Or(Reference),
        ArgumentType.Number => Of("number").Or(NumberAsText),
        ArgumentType.Milliseconds => Whole(0, (long)WorkflowLimits.TimeoutMax.TotalMilliseconds).Or(NumberAsText),
        ArgumentType.List => Of("array").Or(Reference),
        ArgumentType.NumberList => List(ShapeOf(ArgumentType.Number)).Or(Reference),
        ArgumentType.TextList => List(ShapeOf(ArgumentType.Text)).With("minItems", 1).Or(Reference),
        ArgumentType.TextMap => Of("object").With("additionalProperties", ShapeOf(ArgumentType.Text)).Or(Reference),
        _ => [],
    };
}
