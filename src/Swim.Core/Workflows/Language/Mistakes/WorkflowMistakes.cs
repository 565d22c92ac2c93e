using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds constructs that would run, but give a wrong result, such as an approval that all elements of a loop share. They are errors in a
/// new document. Stored documents are never checked, so that they keep their meaning.
/// </summary>
internal static partial class WorkflowMistakes
{
    private const int ErrorsMax = 20;
    private const string AsText = "If you mean this text, pass it in the input.";

    public static IEnumerable<DocumentError> Of(WorkflowDefinition definition) => ToErrors(OfWaits(definition).Concat(OfTasks(definition)));

    /// <summary>Returns the mistakes in a workflow method's call. Its text comes from C# values, so it is taken literally.</summary>
    public static IEnumerable<DocumentError> OfStep(WorkflowDefinition definition) =>
        ToErrors(OfWaits(definition).Concat(EarlyCleanupMistakes(definition)));

    /// <summary>Describes the waits that one signal would complete by mistake.</summary>
    public static IEnumerable<string> OfWaits(WorkflowDefinition definition) =>
        LoopedWaitFinder.Find(definition).Concat(RepeatedWaitFinder.Find(definition));

    /// <summary>Returns the name of a wait's event as the author wrote it.</summary>
    public static string EventTextOf(TaskDefinition wait) => DocumentPath.Shorten(ValueTemplate.ToShown(WaitTerms.EventOf(wait)!));

    private static IEnumerable<DocumentError> ToErrors(IEnumerable<string> mistakes) => mistakes.Distinct().Take(ErrorsMax)
        .Select(static mistake => new DocumentError(DocumentErrorCode.InvalidArgument, mistake, 0, 0, "$"));

    private static IEnumerable<string> OfTasks(WorkflowDefinition definition) => definition.Tasks.SelectMany(task =>
        Of(definition, task).Select(mistake => $"Task '{task.Id}': {mistake}").Concat(task.Flow.Body is { } body ? OfTasks(body) : []));

    private static IEnumerable<string> Of(WorkflowDefinition definition, TaskDefinition task) =>
        SecretSyntaxMistakes(task).Concat(ItemSyntaxMistakes(task)).Concat(AggregateMistakes(task))
            .Concat(StateTestMistakes(definition, task)).Concat(FailureHandlerMistakes(definition, task));

    // The caller decides whether a called workflow is compensated, and does so only after that workflow has finished.
    private static IEnumerable<string> EarlyCleanupMistakes(WorkflowDefinition definition) =>
        definition.Tasks is [{ Flow.Body: { HasCompensation: true } flow }]
            && flow.Tasks.Any(static task => task.Flow.Section == Section.Finally)
            ? ["The flow's Finally would run before its undos. Move that step into a finally block of the method, with Cleanup = true."]
            : [];

    private static IEnumerable<string> FailureHandlerMistakes(WorkflowDefinition definition, TaskDefinition task) =>
        definition.IsInSaga && task.Flow is { Rule: StartRule.AnyFailed, Section: Section.Tasks }
            ? ["a failure stops this task too, since the workflow has 'compensate'. Move it to 'on_failure'."]
            : [];

    private static IEnumerable<string> SecretSyntaxMistakes(TaskDefinition task) => Matches(ForeignSecretPattern(), task.Arguments)
        .Select(static match => $"'{match.Value}' is text. For the secret, write $SECRET[{match.Groups["name"].Value}]. {AsText}");

    // Finds another tool's syntax for the loop element. It is accepted if the loop uses $ITEM or $INDEX, because a script that
    // receives the element may have its own variable of that name.
    private static IEnumerable<string> ItemSyntaxMistakes(TaskDefinition loop) =>
        loop.Flow.Body is { Group.Kind: GroupKind.Each } body && !body.AllTasks.Any(UsesItem)
            ? body.AllTasks.SelectMany(static task => Matches(ForeignItemPattern(), task.Arguments))
                .Select(static match => $"'{match.Value}' is text. For the element, write $ITEM; for its number, $INDEX. {AsText}")
            : [];

    private static bool UsesItem(TaskDefinition task) => ValueTemplate.ReferencesIn(task.Arguments).SelectMany(Variables.ReadBy)
        .Any(static variable => variable.Name is Variables.Item or Variables.Index);

    private static IEnumerable<string> AggregateMistakes(TaskDefinition task) =>
        StringsIn(task.Flow.Body?.Group?.Aggregate?.Json as JsonValue)
        .Where(static text => !ValueTemplate.IsIn(text)).Select(static text =>
            $"'aggregate' gives the text '{DocumentPath.Shorten(text)}'. To compute it, write an expression: ${{{{ sum($RESULTS) }}}}.");

    // Finds a test of $STATE in 'when' that can never be true, because the task's `run_if` rule skips the task before 'when' is
    // evaluated.
    private static IEnumerable<string> StateTestMistakes(WorkflowDefinition definition, TaskDefinition task) =>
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
