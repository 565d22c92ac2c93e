using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Scheduling;
using Swim.Node.Documents;
using Swim.Node.Schemas;
using Xunit;

namespace Swim.Node.Tests.Pools;

/// <summary>Schemas, forms and values are written in YAML here. Each is that of the argument x.</summary>
public sealed class AssignmentCheckTests
{
    [Theory]
    [InlineData("{ if: { const: 1 } }", "the keyword 'if'")]
    [InlineData("{ items: { anyOf: [{ contains: true }] } }", "the keyword 'contains'")]
    [InlineData("{ $ref: '#/properties/x/$defs/a', $defs: { a: { multipleOf: 0 } } }", "'multipleOf' with the value 0")]
    [InlineData("{ $ref: 'other.json#/a' }", "'$ref' with the value")]
    [InlineData("{ minimum: 1, exclusiveMinimum: true }", "'exclusiveMinimum' with the value true")]
    [InlineData("{ pattern: '(' }", "'pattern' with the value")]
    [InlineData("{ type: text }", "'type' with the value")]
    public void A_rule_that_nodes_cannot_enforce_is_a_fault_of_the_hello(string schema, string fault)
    {
        Assert.Contains(fault, Assert.Single(AssignmentCheck.FaultsIn(WithSchema(schema))));
        Assert.Empty(AssignmentCheck.FaultsIn(WithSchema(schema) with { IsInProcess = true }));
    }

    [Theory]
    [InlineData("{ title: X, format: date, default: { not: 1 }, properties: { not: { const: 1 } } }", "{ not: 1 }", "{ not: 2 }")]
    [InlineData("{ oneOf: [{ minimum: 1 }, { minimum: 2 }] }", "1", "2")]
    [InlineData("{ $ref: '#/properties/x/$defs/a', $defs: { a: { minimum: 1 } }, maximum: 2 }", "2", "3")]
    [InlineData("{ not: { const: 1 } }", "2", "1")]
    [InlineData("{ multipleOf: 0.01 }", "19.99", "19.995")]
    [InlineData("{ uniqueItems: true }", "[{ a: 1 }, { a: 2 }]", "[{ a: 1, b: 2 }, { b: 2, a: 1.0 }]")]
    [InlineData("{ propertyNames: { maxLength: 2 } }", "{ de: 1 }", "{ deu: 1 }")]
    [InlineData("{ patternProperties: { '^n': { type: number } }, additionalProperties: false }", "{ n1: 1 }", "{ m1: 1 }")]
    [InlineData("{ items: [true], additionalItems: false }", "[1]", "[1, 2]")]
    [InlineData("{ enum: [[1], { a: 1 }] }", "{ a: 1 }", "[2]")]
    [InlineData("{ exclusiveMaximum: 9007199254740993 }", "9007199254740992", "9007199254740993")]
    [InlineData("{ type: integer }", "1", "1.00000000000000000001")]
    [InlineData("{ pattern: '^[a-zé]+$' }", "é", "ü")]
    [InlineData("{ pattern: '^a$' }", "a", "\"a\\n\"")]
    [InlineData(@"{ pattern: '^\S.$' }", "a😀", "\"\\u00A0a\"")]
    [InlineData("{ maxLength: 1 }", "😀", "e\u0301")]
    public void A_supported_schema_is_enforced_exactly(string schema, string good, string bad)
    {
        Assert.Empty(AssignmentCheck.FaultsIn(WithSchema(schema)));
        Assert.Null(ErrorFor(WithSchema(schema), good));
        Assert.Contains("rejects the call", ErrorFor(WithSchema(schema), bad));
    }

    [Theory, Trait("Speed", "Slow")]
    [InlineData("{ pattern: '^(a|a?)+$' }"), InlineData("{ $ref: '#/properties/x' }")]
    public void A_check_that_cannot_finish_fails_the_attempt(string schema) =>
        Assert.Contains("couldn't be checked", ErrorFor(WithSchema(schema), new string('a', 60) + "b"));

    [Theory]
    [InlineData("type: datetime", "'1960-01-31 09:30'", "'20300131T093000'")]
    [InlineData("type: instant", "'2030-01-31T09:30:00+01:00'", "'2030-01-31T09:30:00'")]
    [InlineData("type: date", "'2030-01-31'", "'2030-W05-4'")]
    [InlineData("type: time", "'09:30'", "'0930'")]
    [InlineData("type: duration", "'-10675199.02:48:05.4775808'", "PT1H")]
    [InlineData("type: double", "Infinity", "inf")]
    [InlineData("type: number, default: auto", "auto", "'\u0667'")]
    [InlineData("type: list, items: { type: number }", "[7, '07', null]", "[{ value: 7 }]")]
    [InlineData("type: string", "'7'", "7")]
    [InlineData("spellings: { Gold: 1 }", "gold", "golden")]
    public void A_spelling_that_could_escape_a_limit_fails_the_attempt(string form, string good, string bad)
    {
        var limits = new HandlerLimits("a:b") { RateBy = "x", ArgumentForm = Json($"members: [{{ names: [x], {form} }}]").ToJsonString() };
        var hello = HelloOf(new("a:b") { Limits = limits });

        Assert.Null(ErrorFor(hello, good));
        Assert.StartsWith("a:b: 'x' must be a", ErrorFor(hello, bad));
    }

    [Theory]
    [InlineData("{ tenant: a, Tenant: b }", false, true), InlineData("{ Tenant: a, TENANT: b }", false, true)]
    [InlineData("{ tenant: a, Tenant: a }", false, false), InlineData("{ Tenant: a, other: b, Other: c }", false, false)]
    [InlineData("{ tenant: a, Tenant: b }", true, false)]
    public void Different_values_under_names_that_a_handler_confuses_fail_the_attempt(string arguments, bool isCaseSensitive, bool fails)
    {
        var form = Json($"members: [{{ names: [tenant], case_sensitive: {(isCaseSensitive ? "true" : "false")} }}]").ToJsonString();
        var hello = HelloOf(new("a:b") { Limits = new HandlerLimits("a:b") { RateBy = "tenant", ArgumentForm = form } });

        var error = new AssignmentCheck(hello).FindError("a:b", Json(arguments));

        if (fails) Assert.StartsWith("a:b: 'tenant' must not be given as both", error);
        else Assert.Null(error);
    }

    private static JsonObject Json(string yaml) => YamlDocumentReader.Read(Encoding.UTF8.GetBytes(yaml)).Root!.ToJsonObject();

    private static WorkerHello HelloOf(HandlerOffer handler) => new("w", [new("a", 1, [handler])], [], []);

    private static WorkerHello WithSchema(string schema) =>
        HelloOf(new("a:b") { Schema = Json($"properties: {{ x: {schema} }}").ToJsonString() });

    private static string? ErrorFor(WorkerHello hello, string value) => new AssignmentCheck(hello).FindError("a:b", Json($"x: {value}"));
}
