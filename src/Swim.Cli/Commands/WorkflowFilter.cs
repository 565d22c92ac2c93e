using System.CommandLine;
using Swim.Cli.Output;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// The options that select workflows for <c>swim list</c>, <c>swim bulk</c> and <c>swim dead-letters</c>. This class only builds the
/// request; the nodes do the filtering.
/// </summary>
internal sealed class WorkflowFilter
{
    private static readonly Dictionary<string, WorkflowState> States =
        Enum.GetValues<WorkflowState>().Where(static state => state != WorkflowState.Unspecified).ToDictionary(EnumText.Of);

    private static readonly Dictionary<string, WorkflowActivity> Activities =
        Enum.GetValues<WorkflowActivity>().Where(static activity => activity != WorkflowActivity.Unspecified).ToDictionary(EnumText.Of);

    private readonly Option<string[]> _activities = new("--activity")
    {
        Description = "Only open workflows that are scheduled, queued, running, retrying or waiting.",
        HelpName = "ACTIVITY,...",
    };
    private readonly Option<string> _key = new("--key") { Description = "Only workflows with exactly this job key.", HelpName = "KEY" };

    // Links: [this text](docs/operations/search.md)
    private readonly Option<string> _search = new("--search")
    {
        Description = "Only workflows with this text in an argument value, header, key, label or name, ignoring case.",
        HelpName = "TEXT",
    };
    private readonly Option<string[]> _states =
        new("--state") { Description = "Only workflows in these states. Repeat the option, or use commas.", HelpName = "STATE,..." };
    private readonly Option<string> _name =
        new("--name") { Description = "Only workflows whose name starts with PREFIX.", HelpName = "PREFIX", DefaultValueFactory = _ => "" };
    private readonly Option<string> _id =
        new("--id") { Description = "Only workflows whose ID starts with DIGITS.", HelpName = "DIGITS", DefaultValueFactory = _ => "" };
    private readonly Option<string> _namespace = NamespaceOption.Create();
    private readonly Option<bool> _failed = new("--failed") { Description = "Only workflows that are FAILED or PARTIAL." };
    private readonly Option<bool> _paused = new("--paused") { Description = "Only paused workflows." };
    private readonly Option<string[]> _labels =
        new("--label") { Description = "Only workflows with this label.", HelpName = "NAME[=VALUE]" };
    private readonly Option<string> _error =
        new("--error") { Description = "Only workflows with this error code or text.", HelpName = "TEXT" };
    private readonly TimeRangeOptions _submitted = new("", "submitted");
    private readonly TimeRangeOptions _finished = new("finished-", "finished");
    private readonly TimeRangeOptions _due = new("due-", "due", isFuture: true);

    public WorkflowFilter(Command command)
    {
        _states.CompletionSources.Add([.. States.Keys]);
        _activities.CompletionSources.Add([.. Activities.Keys]);
        Option[] options = [_search, _states, _activities, _failed, _paused, _name, _id, _key, _labels, _error, .. TimeOptions, _namespace];
        foreach (var option in options) command.Add(option);
    }

    private Option[] TimeOptions => [_submitted.Since, _submitted.Until, _finished.Since, _finished.Until, _due.Since, _due.Until];

    public static WorkflowState ParseState(string text) => States.TryGetValue(text.ToUpperInvariant(), out var state)
        ? state
        : throw new BadInputException(
            $"--state '{text}' is not a workflow state: use {string.Join(", ", States.Keys)}.{NearestName.Suggest(text, States.Keys)}");

    /// <summary>Throws if an option has an empty value, so that an unset shell variable doesn't select all workflows.</summary>
    public void RejectEmptyOptions(ParseResult parsed)
    {
        Option[] options = [_search, _states, _activities, _name, _id, _key, _labels, _error, .. TimeOptions, _namespace];
        foreach (var option in options)
        {
            if (parsed.GetResult(option) is { Implicit: false, Tokens: var tokens }
                && (tokens.Count == 0 || tokens.Any(token => IsEmpty(option, token.Value))))
                throw new BadInputException($"{option.Name} is empty, so nothing was done. Give it a value, or leave it out.");
        }
    }

    /// <summary>Returns true for a text search, which can take longer than a command's default timeout.</summary>
    public bool IsSearch(ParseResult parsed) => parsed.GetValue(_search) is [_, ..];

    public ListWorkflowsRequest BuildRequest(ParseResult parsed, TimeProvider clock)
    {
        var (request, nowMs) = (Read(parsed), clock.GetUtcNow().ToUnixTimeMilliseconds());
        (request.SinceUnixMs, request.UntilUnixMs) = _submitted.Read(parsed, nowMs);
        (request.FinishedSinceUnixMs, request.FinishedUntilUnixMs) = _finished.Read(parsed, nowMs);
        (request.DueSinceUnixMs, request.DueUntilUnixMs) = _due.Read(parsed, nowMs);
        return request;
    }

    // A key, name, namespace or search may consist of spaces and commas, so only an empty string counts as empty for those options.
    private bool IsEmpty(Option option, string value) => option == _key || option == _name || option == _namespace || option == _search
        ? value.Length == 0
        : string.IsNullOrWhiteSpace(value.Replace(',', ' '));

    private ListWorkflowsRequest Read(ParseResult parsed) => new()
    {
        Namespace = parsed.GetValue(_namespace),
        NamePrefix = parsed.GetValue(_name),
        IdPrefix = parsed.GetValue(_id),
        States = { ReadStates(parsed).Distinct() },
        Activities = { SplitValues(parsed, _activities).Select(ParseActivity).Distinct() },
        Key = parsed.GetValue(_key) ?? "",
        Search = parsed.GetValue(_search) ?? "",
        Paused = parsed.GetValue(_paused),
        Labels = { (parsed.GetValue(_labels) ?? []).SelectMany(LabelOption.Expand) },
        Error = parsed.GetValue(_error) ?? "",
    };

    private static IEnumerable<string> SplitValues(ParseResult parsed, Option<string[]> option) => (parsed.GetValue(option) ?? [])
        .SelectMany(static text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private static WorkflowActivity ParseActivity(string text) => Activities.TryGetValue(text.ToUpperInvariant(), out var activity)
        ? activity
        : throw new BadInputException(
            $"--activity '{text}' is not an activity: use {string.Join(", ", Activities.Keys)}."
            + NearestName.Suggest(text, Activities.Keys));

    private static WorkflowState ParseStateOrSuggestActivity(string text) =>
        !States.ContainsKey(text.ToUpperInvariant()) && Activities.ContainsKey(text.ToUpperInvariant())
            ? throw new BadInputException($"A {text} workflow has the state RUNNING: use --activity {text}.")
            : ParseState(text);

    private IEnumerable<WorkflowState> ReadStates(ParseResult parsed) => SplitValues(parsed, _states)
        .Select(static text => text.Equals("paused", StringComparison.OrdinalIgnoreCase)
            ? throw new BadInputException("A paused workflow has the state RUNNING: use --paused.")
            : ParseStateOrSuggestActivity(text))
        .Concat(parsed.GetValue(_failed) ? [WorkflowState.Failed, WorkflowState.Partial] : []);
}
