using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>
/// The published schema accepts what the reader accepts, and refuses what it refuses, except for what docs/reference/documents.md lists.
/// </summary>
public sealed partial class SchemaTests
{
    private const int Mutations = 1_000;
    private static readonly string Published = Checkout.Read("docs/workflow.schema.json");
    private static readonly JsonSchema Schema = JsonSchema.FromText(Published);

    // Parts of the messages about what a schema cannot know.
    private static readonly string[] OnlyReader =
    [
        "which is not in the document", "is taken by", "waits for itself", "or more dependencies", "In the expression", "needs an input",
        "'run' names another", "The matrix has no list", "'retention' must be more", "is less than 'backoff_ms'", "another spelling",
        "'at_most_once' forbids", "when the fallback applies", "its parent's consistency", "References are not replaced",
        "not an expression",
        "A task with 'replay'",
    ];

    [Fact]
    [Trait("Needs", "Linux")]
    public async Task The_published_file_is_what_the_command_prints() => Assert.True(
        Published == (await TwoNodes.SwimAtAsync(null, "schema")).Out, "Run: scripts/swim.sh schema >docs/workflow.schema.json");

    [Fact]
    public void It_is_a_schema_of_draft_7() => Assert.True(MetaSchemas.Draft7.Evaluate(JsonElement.Parse(Published)).IsValid);

    [Fact]
    public void Both_accept_the_samples() => Assert.All(
        Checkout.ReadAll("samples", "*.yaml").Where(static text => !text.Contains("\napiVersion:", StringComparison.Ordinal))
            .Select(SchemaSamples.Parse).Concat(SchemaSamples.All),
        static document => Assert.Equal(("", true), (string.Concat(ErrorsOf(document!)), Fits(document!))));

    [Fact]
    public void Both_accept_the_workflows_and_tasks_of_the_manual()
    {
        var documents = Checkout.ReadAll("docs", "*.md").Append(Checkout.Read("README.md"))
            .SelectMany(static page => Block().Matches(page)).Select(static block => SchemaSamples.Parse(block.Groups[1].Value))
            .Select(static value => value is JsonArray ? new JsonObject { ["tasks"] = value } : value).OfType<JsonObject>()
            .Where(static value => (value["tasks"] ?? value["stages"]) is JsonArray and [JsonObject first, ..] && first.ContainsKey("id"))
            .ToList();
        Assert.True(documents.Count >= 6, "the documents are found");
        Assert.All(documents, static document => Assert.True(Fits(document) && Difference(document) is null, document.ToJsonString()));
    }

    // The reader lists the fields of an object when it meets an unknown one.
    [Fact]
    public void Each_object_has_the_fields_of_the_reader_with_a_description()
    {
        var read = SchemaSamples.All.SelectMany(WithUnknownField).SelectMany(ErrorsOf)
            .Select(static error => error.Message.Split("the fields are ")).Where(static parts => parts.Length == 2)
            .Select(static parts => Sorted(parts[1].TrimEnd('.').Split(", ")));
        var described = SchemaSamples.ObjectsIn(JsonNode.Parse(Published))
            .Where(static shape => shape["additionalProperties"] is JsonValue && shape.GetPropertyName() != "arguments")
            .Select(static shape => shape["properties"]!.AsObject().Where(static field => field.Value!["description"] is not null))
            .Select(static fields => Sorted(fields.Select(static field => field.Key)));
        Assert.Equal(string.Join('\n', read.Except(described)), string.Join('\n', described.Except(read)));

        static string Sorted(IEnumerable<string> names) => string.Join(' ', names.Order(StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void They_agree_on_changed_documents()
    {
        var changed = Enumerable.Range(0, Mutations).Select(SchemaSamples.Mutation).DistinctBy(static one => one.ToJsonString()).ToList();
        var differences = changed.Select(Difference).OfType<string>().ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences.Take(10)));
        Assert.InRange(changed.Count(static one => ErrorsOf(one).Count == 0), changed.Count / 10, changed.Count / 2);
    }

    private static IEnumerable<JsonNode> WithUnknownField(JsonNode sample) => SchemaSamples.ObjectsIn(sample).Select((_, at) =>
    {
        var copy = sample.DeepClone();
        SchemaSamples.ObjectsIn(copy).ElementAt(at)["qqqqqqqqqq"] = 1;
        return copy;
    });

    private static string? Difference(JsonNode document)
    {
        var errors = ErrorsOf(document);
        if (!Fits(document)) return errors.Count > 0 ? null : $"Only the schema refuses {document.ToJsonString()}";
        var missed = errors.FirstOrDefault(static error => !OnlyReader.Any(error.Message.Contains));
        return missed is null ? null : $"Only the reader says: {missed.Message} {document.ToJsonString()}";
    }

    private static bool Fits(JsonNode document) => Schema.Evaluate(JsonSerializer.SerializeToElement(document)).IsValid;

    private static IReadOnlyList<DocumentError> ErrorsOf(JsonNode document) =>
        WorkflowDocument.Read(document.ToJsonString(), "json", new ReaderOptions { AllowShell = true }).Errors;

    [GeneratedRegex("```(?:yaml|json)[^\n]*\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
