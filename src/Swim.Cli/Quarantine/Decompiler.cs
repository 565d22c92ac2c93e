using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using StoredVariables = Swim.Core.Workflows.Variables;

namespace Swim.Cli.Quarantine;

/// <summary>
/// Turns a stored workflow definition back into a document, so that quarantined work can be submitted again. Nodes store only the compiled
/// (canonical) form, which they don't accept as input. The <c>Scope</c> flags track which <c>$</c> variables are valid at each position,
/// because that determines which dollar signs must be escaped.
/// </summary>
internal static partial class Decompiler
{
    private static readonly string[] TemplateFields = ["concurrency", "rate", "fairness", "placement", "circuit_breaker"];
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };
    private static readonly ReaderOptions PermissiveOptions = ReaderOptions.Accepted with { IsStored = false, IsServed = static _ => true };

    /// <summary>Returns a JSON document, and whether it compiles to exactly the stored definition.</summary>
    public static (string Document, bool IsExact) Run(ReadOnlySpan<byte> canonical)
    {
        if (!WorkflowReader.FromCanonical(canonical).TryGet(out _)) return (Encoding.UTF8.GetString(canonical), false);
        var root = JsonNode.Parse(canonical)!.AsObject();
        RewriteBody(root, Scope.None);
        // Indentation could push a large document over the size limit.
        var document = root.ToJsonString(canonical.Length < 64 << 10 ? Indented : Compact);
        var compiles = WorkflowDocument.Read(document, "json", PermissiveOptions).TryGet(out var compiled);
        return (document, compiles && canonical.SequenceEqual(CanonicalWorkflow.Write(compiled!)));
    }

    private static void RewriteBody(JsonObject body, Scope scope)
    {
        var hasStages = KindOfFirstTask(body) == "stage";
        RewriteField(body, "aggregate", scope | Scope.Results);
        RewriteField(body, "fallback", scope | Scope.Results);
        if ((string?)Detach(body, "$type") == "each") scope |= Scope.Item;
        body.Remove("$level");
        body.Remove("saga");
        RewriteField(body, "output", scope);
        foreach (var task in TasksOf(body, "tasks")) RewriteTask(task, scope);
        foreach (var task in TasksOf(body, "on_failure").Concat(TasksOf(body, "finally")))
            RewriteTask(task, scope | Scope.Error | Scope.Expressions);
        if (hasStages) body["stages"] = Detach(body, "tasks");
    }

    private static void RewriteTask(JsonObject task, Scope scope)
    {
        var tool = (string)task["tool"]!;
        RewriteField(task, "arguments", ControlTools.Has(tool) ? scope | Scope.Expressions : scope);
        foreach (var field in TemplateFields) RewriteField(task, field, scope);
        if (task["compensate"] is JsonObject compensation) RewriteCompensation(compensation, scope);
        if (tool is ControlTools.Wait or ControlTools.Run) task.Remove("tool");
        if (tool == ControlTools.Wait) task["wait_for"] = Detach(task, "arguments");
        if (Detach(task, "$body") is JsonObject body) RewriteChild(task, body, scope);
    }

    private static void RewriteChild(JsonObject task, JsonObject body, Scope scope)
    {
        if (Detach(task, "arguments") is JsonObject arguments) MoveFields(arguments, task);
        if (task["matrix"] is JsonArray axes)
            task["matrix"] = new JsonObject(axes.Select(static axis => KeyValuePair.Create((string)axis![0]!, axis[1]?.DeepClone())));
        if (Detach(task, "exclude") is { } exclusions) task["matrix"]!["exclude"] = exclusions;

        var kind = (string?)body["$type"];
        var rollsBackEach = KindOfFirstTask(body) == "saga";
        RewriteBody(body, kind == "run" ? Scope.None : scope | Scope.Expressions);
        if (rollsBackEach) InlineOnlyTask(body);
        if (kind is "each" or "replicas") task["rollback"] = rollsBackEach ? "each" : "together";
        if (kind == "run") task["run"] = body;
        else MoveFields(body, task);
    }

    private static void RewriteCompensation(JsonObject body, Scope scope)
    {
        RewriteBody(body, scope | Scope.Undo | Scope.Expressions);
        InlineOnlyTask(body);
        // The stored form omits a single attempt, but a document's compensation has several by default.
        body["retry"] ??= new JsonObject { ["max_attempts"] = 1 };
    }

    private static void InlineOnlyTask(JsonObject body)
    {
        MoveFields(Detach(body, "tasks")![0]!.AsObject(), body);
        body.Remove("id");
    }

    private static void RewriteField(JsonObject owner, string name, Scope scope)
    {
        if (owner[name] is { } value) owner[name] = Rewritten(value, scope);
    }

    private static JsonNode? Rewritten(JsonNode? value, Scope scope) => value switch
    {
        JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Rewritten(member.Value, scope)))),
        JsonArray items => new JsonArray([.. items.Select(item => Rewritten(item, scope))]),
        JsonValue scalar when scalar.TryGetValue(out string? text) && ValueTemplate.Parse(text, out _) is { } template =>
            string.Concat(
                template.Parts.Select(part => part.Reference is null ? Escaped(part.Literal, scope) : FormatReference(part.Reference))),
        _ => value?.DeepClone(),
    };

    // The path stays in its stored form, which can't merge with the text that follows it.
    private static string FormatReference(ValueReference reference) => StoredVariables.Write(reference.Task, asWritten: true)
        + reference.ToString()[StoredVariables.Write(reference.Task, asWritten: false).Length..];

    // A doubled dollar sign is an escape only where a single one would have a meaning.
    private static string Escaped(string literal, Scope scope) => Marker().Replace(literal, match => match.Value[1..] switch
    {
        "{{" when !scope.HasFlag(Scope.Expressions) => match.Value,
        var name when ScopeRules.ScopedVariables.Contains(name) && scope.ValidateVariable(name) is not null => match.Value,
        _ => "$" + match.Value,
    });

    private static string? KindOfFirstTask(JsonObject body) => (string?)body["tasks"]?[0]?["$body"]?["$type"];

    private static IEnumerable<JsonObject> TasksOf(JsonObject body, string list) => body[list]?.AsArray().OfType<JsonObject>() ?? [];

    private static JsonNode? Detach(JsonObject owner, string name) => owner.Remove(name, out var value) ? value : null;

    private static void MoveFields(JsonObject source, JsonObject target)
    {
        foreach (var (name, _) in source.ToList()) target[name] = Detach(source, name);
    }

    [GeneratedRegex(@"\$(?:\{\{|(?:OUTPUT|SECRET)\[|(?:INPUT|ITEM|INDEX|ERROR|RESULTS|GROUP|UNDO)(?![A-Za-z0-9_]))")]
    private static partial Regex Marker();
}
