using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Reading;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds constructs in a valid document that the author probably didn't intend, such as another tool's syntax for secrets. They are
/// reported as warnings, and don't prevent a submission.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class WorkflowWarnings
{
    /// <summary>
    /// Returns the warnings for a definition that was read from a submitted document. The stored form isn't suitable, because it loses the
    /// original spelling of numbers.
    /// </summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition) => Of(definition, input: default);

    /// <summary>Returns the warnings for a definition, including those for waits that will fail with this input.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition, ReadOnlyMemory<byte> input) =>
        WaitWarnings.FindRepeatedEvents(definition).Concat(WaitWarnings.FindInvalidArguments(definition, input))
            .Concat(OfTasks(definition));

    private static IEnumerable<string> OfTasks(WorkflowDefinition definition) => definition.Tasks.SelectMany(task =>
        Of(definition, task).Select(warning => $"Task '{task.Id}': {warning}").Concat(task.Flow.Body is { } body ? OfTasks(body) : []));

    private static IEnumerable<string> Of(WorkflowDefinition definition, TaskDefinition task) =>
        SecretSyntaxWarnings(task).Concat(ItemSyntaxWarnings(task)).Concat(NumberWarnings(task)).Concat(AggregateWarnings(task))
            .Concat(ExpressionWarnings(task)).Concat(StateTestWarnings(definition, task))
            .Concat(SagaWarnings.Of(definition, task));

    private static IEnumerable<string> SecretSyntaxWarnings(TaskDefinition task) => Matches(ForeignSecretPattern(), task.Arguments)
        .Select(static match => $"'{match.Value}' is text. For the secret, write $SECRET[{match.Groups["name"].Value}].");

    // Warns about another tool's syntax for the loop element. There is no warning if the loop uses $ITEM or $INDEX, because a script that
    // receives the element may have its own variable of that name.
    private static IEnumerable<string> ItemSyntaxWarnings(TaskDefinition loop) =>
        loop.Flow.Body is { Group.Kind: GroupKind.Each } body && !body.AllTasks.Any(UsesItem)
            ? body.AllTasks.SelectMany(static task => Matches(ForeignItemPattern(), task.Arguments))
                .Select(static match => $"'{match.Value}' is text. For the element, write $ITEM; for its number, $INDEX.")
            : [];

    private static bool UsesItem(TaskDefinition task) => ValueTemplate.ReferencesIn(task.Arguments).SelectMany(Variables.ReadBy)
        .Any(static variable => variable.Name is Variables.Item or Variables.Index);

    // Warns about a number whose spelling changes when it is normalized. As a price, 3.10 equals 3.1, but as a version it doesn't.
    private static IEnumerable<string> NumberWarnings(TaskDefinition task) => task.IsControl && task.Arguments["foreach"] is JsonArray items
        ? items.Where(static item => item?.GetValueKind() == JsonValueKind.Number).Select(static item => item!.ToJsonString())
            .Where(static written => JsonNumber.TextOf(written) != written).Take(1).Select(static written =>
                $"{DocumentPath.Shorten(written)} in 'foreach' becomes {DocumentPath.Shorten(JsonNumber.TextOf(written))}. "
                + "To keep it as it is, put it in quotes.")
        : [];

    private static IEnumerable<string> AggregateWarnings(TaskDefinition task) =>
        StringsIn(task.Flow.Body?.Group?.Aggregate?.Json as JsonValue)
        .Where(static text => !ValueTemplate.IsIn(text)).Select(static text =>
            $"'aggregate' gives the text '{DocumentPath.Shorten(text)}'. To compute it, write an expression: ${{{{ sum($RESULTS) }}}}.");

    private static IEnumerable<string> ExpressionWarnings(TaskDefinition task) => ValueTemplate.ReferencesIn(task.Arguments)
        .Select(static reference => reference.Task is [Variables.ExpressionPrefix, .. var text] ? text : null)
        .Concat([task.Flow.When, task.Flow.Until]).OfType<string>().SelectMany(static text => new ExpressionLinter(text).FindWarnings());

    // Warns about a test of $STATE in 'when' that can never be true, because the task's `run_if` rule skips the task before 'when' is
    // evaluated.
    private static IEnumerable<string> StateTestWarnings(WorkflowDefinition definition, TaskDefinition task) =>
        from test in task.Flow.When is { } condition ? new ExpressionLinter(condition).StateTests() : []
        where IsRuledOut(test, task.Flow.Rule) && definition.Find(test.Task) is { } other && !task.Flow.Watched.Contains(other.Index)
        select $"$STATE[{test.Task}] {(test.IsEqual ? "==" : "!=")} '{test.State}' is never true, since 'depends_on' then skips the task. "
            + $"Remove '{test.Task}' from it, or add run_if: all_done.";

    private static bool IsRuledOut(StateTest test, StartRule rule) => rule switch
    {
        StartRule.AllSucceeded => test.IsEqual != (test.State == "SUCCEEDED"),
        StartRule.NoneFailed => test is { IsEqual: true, State: "FAILED" or "CANCELLED" },
        _ => false,
    };

    private static IEnumerable<Match> Matches(Regex pattern, JsonNode value) =>
        StringsIn(value).Select(text => pattern.Match(text)).Where(static match => match.Success);

    private static IEnumerable<string> StringsIn(JsonNode? value) => value switch
    {
        JsonObject members => members.SelectMany(static member => StringsIn(member.Value)),
        JsonArray items => items.SelectMany(StringsIn),
        _ => value?.GetValueKind() == JsonValueKind.String ? [value.GetValue<string>()] : [],
    };

    [GeneratedRegex("""
        (?:\$\{\{?|\{\{) \s{0,4} (?i:secrets?) [.\[]['"]? (?<name>[\w.-]{1,128}) ['"]?\]? \s{0,4} \}\}?
        | \$(?:SECRETS|[Ss]ecrets?) \[ (?<name>[\w.-]{1,128}) \]
        | \$SECRETS? \. (?<name>[\w-]{1,128})
        """, RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ForeignSecretPattern();

    [GeneratedRegex(@"(?:\$\{|\{\{)\s{0,4}(?i:item|index|matrix)(?:\.[\w.-]{1,128})?\s{0,4}\}\}?", RegexOptions.CultureInvariant)]
    private static partial Regex ForeignItemPattern();
}
