using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol.Protocol;
using Swim.Core.Scheduling;
using Swim.Node.Documents;
using Swim.Node.Mcp;
using Swim.Node.Schemas;
using Xunit;

namespace Swim.Node.Tests.Pools;

/// <summary>Schemas and values are written in YAML here. Each is that of the argument x.</summary>
public sealed class ArgumentSchemaTests
{
    [Theory]
    [InlineData("{ type: integer }", "2.0", "2.5", "'x' must be a whole number")]
    [InlineData("{ type: integer }", "$INPUT.n", "'n is $INPUT.n'", "this is a string")]
    [InlineData("{ type: [string, 'null'] }", "null", "7", "put it in quotes")]
    [InlineData("{ enum: [red, green] }", "'gr$INPUT.rest'", "gren", "Did you mean 'green'?")]
    [InlineData("{ minimum: 1, exclusiveMaximum: 5 }", "1", "5", "less than 5")]
    [InlineData("{ maxLength: 1 }", "😀", "ab", "too many characters")]
    [InlineData("{ maxLength: 1 }", "e\u0301", "e\u0301e", "too many characters")]
    [InlineData("{ minLength: 2 }", "e\u0301", "😀", "too few characters")]
    [InlineData("{ pattern: '^a+$' }", "'a$OUTPUT[t]'", "b", "must match ^a+$")]
    [InlineData("{ items: { type: number }, minItems: 2 }", "[1, $INPUT]", "[$INPUT, a]", "'x[1]' must be a number")]
    [InlineData("{ prefixItems: [{ type: string }], items: false }", "[a]", "[a, b]", "'x[1]' is not allowed")]
    [InlineData("{ required: [a] }", "{ a: $INPUT }", "{ b: $INPUT }", "'x.a' is missing")]
    [InlineData("{ properties: { path: {} }, additionalProperties: false }", "{}", "{ paht: $INPUT }", "Did you mean 'path'?")]
    [InlineData("{ oneOf: [{ items: { const: a } }, { items: { const: b } }] }", "[$INPUT]", "[a, b]", "none of its 2 forms")]
    [InlineData("{ anyOf: [{ type: 'null' }, { items: { maximum: 1 } }] }", "[1]", "[2]", "The nearest: 'x[0]' must be at most 1")]
    [InlineData("{ allOf: [{ type: object }, { $ref: '#' }] }", "{ x: {} }", "{ x: { x: 1 } }", "'x.x.x' must be an object")]
    public void Only_what_no_reference_can_make_right_is_a_fault(string schema, string good, string bad, string fault)
    {
        Assert.Empty(FaultsIn(good, schema));
        Assert.Contains(fault, Assert.Single(FaultsIn(bad, schema)));
    }

    [Theory]
    [InlineData("{ $ref: 'other.json#/a' }")]
    [InlineData("{ $ref: '#/properties/x' }")]
    [InlineData("{ $ref: '#/no/0/where' }")]
    [InlineData("{ pattern: '(' }")]
    [InlineData("{ pattern: '^(a|a?)+$' }")]
    [InlineData("{ type: text, enum: 1, maxLength: few, anyOf: [], allOf: {}, $ref: 3 }")]
    public void What_cannot_be_judged_passes(string schema) => Assert.Empty(FaultsIn(new string('a', 60) + "b", schema));

    [Fact]
    public void A_schema_that_asks_for_endless_work_ends_with_its_time()
    {
        var steps = 0;
        var schema = new ArgumentSchema(Json("allOf: [$ref: '#', $ref: '#', $ref: '#', $ref: '#']").ToJsonString(), () => ++steps < 1_000);

        Assert.Empty(schema.Check(new JsonObject()));
        Assert.InRange(steps, 1_000, 1_100);
    }

    [Theory]
    [InlineData("1", null), InlineData("-5", "'x' must be at least 1"), InlineData("$INPUT", "'x' must be a whole number")]
    public void The_arguments_of_an_attempt_contain_no_references(string value, string? fault)
    {
        var schema = new ArgumentSchema(Json("properties: { x: { type: integer, minimum: 1 } }").ToJsonString(), static () => true);

        var found = schema.CheckResolved(Json($"x: {value}")).SingleOrDefault();

        if (fault is null) Assert.Null(found);
        else Assert.Contains(fault, found?.Message);
    }

    [Fact]
    public void One_version_of_a_tool_that_takes_the_arguments_is_enough()
    {
        Assert.Empty(FaultsIn("1", "{ type: string }", "{ type: number }"));
        Assert.Single(FaultsIn("[]", "{ type: string }", "{ type: number }"));
    }

    [Fact]
    public void Tools_are_offered_without_prose_and_one_beyond_the_limits_keeps_no_other_out()
    {
        var offer = new McpOffer(new McpServerSettings("s", 1),
        [
            ToolOf("a/b", "description: Long, properties: { title: { title: Title } }"),
            ToolOf("has space", ""),
            ToolOf("large", $"const: {new string('x', 300_000)}"),
        ]);

        Assert.Equal(["""a/b {"type":"object","properties":{"title":{}}}""", "large "],
            offer.Pool.Tasks.Select(static task => $"{task.Name} {task.InputSchemaJson}"));
        Assert.Equal(["has space", "large"], offer.Problems.Select(static problem => problem.Tool));

        static Tool ToolOf(string name, string fields) =>
            new() { Name = name, InputSchema = JsonSerializer.SerializeToElement(Json($"{{ type: object, {fields} }}")) };
    }

    private static JsonObject Json(string yaml) => YamlDocumentReader.Read(Encoding.UTF8.GetBytes(yaml)).Root!.ToJsonObject();

    private static IEnumerable<string> FaultsIn(string value, params string[] schemas)
    {
        var groups = schemas.Select(static schema =>
            new WorkerGroup(1, "a", ["a:b"], [], false) { Schemas = [Json($"properties: {{ x: {schema} }}").ToJsonString()] });
        return new ArgumentCheck(groups).Validate("a:b", Json($"x: {value}")).Select(static fault => fault.Message);
    }
}
