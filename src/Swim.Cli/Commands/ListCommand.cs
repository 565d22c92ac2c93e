using System.CommandLine;
using Swim.Cli.Output;
using Swim.Core.Workflows.Documents;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary><c>swim list</c>: the workflows of a namespace.</summary>
internal sealed class ListCommand
{
    private const int LimitDefault = 20;
    private const int LimitMax = 100_000;
    private static readonly Dictionary<string, WorkflowState> States =
        Enum.GetValues<WorkflowState>().Where(static state => state != WorkflowState.Unspecified).ToDictionary(StateWord.Of);

    private readonly Option<string[]> _states = new("--state") { Description = "Only workflows in these states. Repeat the option, or use commas.", HelpName = "STATE,..." };
    private readonly Option<string> _name = new("--name") { Description = "Only workflows whose name starts with PREFIX.", HelpName = "PREFIX", DefaultValueFactory = _ => "" };
    private readonly Option<string> _id = new("--id") { Description = "Only workflows whose ID starts with DIGITS.", HelpName = "DIGITS", DefaultValueFactory = _ => "" };
    private readonly Option<int> _limit = new("--limit", "-n") { Description = $"Maximum number of workflows, 1 to {LimitMax}.", HelpName = "N", DefaultValueFactory = _ => LimitDefault, CustomParser = WholeNumber.Read };
    private readonly Option<string> _page = new("--page") { Description = "Continues an earlier list, with the token that it printed.", HelpName = "TOKEN", DefaultValueFactory = _ => "" };
    private readonly Option<string> _space = NamespaceOption.Create();

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("list", "Lists the workflows of a namespace, newest first, from all reachable nodes.");
        var self = new ListCommand();
        self._states.CompletionSources.Add([.. States.Keys]);
        foreach (var option in new Option[] { self._states, self._name, self._id, self._limit, self._page, self._space }) command.Add(option);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, (run, limit) => self.RunAsync(run, parsed, limit), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var limit = parsed.GetValue(_limit);
        if (limit is < 1 or > LimitMax) throw new BadInputException($"--limit {limit} is out of range: give 1 to {LimitMax}.");
        var list = await run.AskAsync(WorkflowPages.ReadAsync(run.Client, Request(parsed), limit, cancel)).ConfigureAwait(false);
        run.Print(list, (writer, shown) => ListText.Write(writer, shown.Workflows, hasWholeIds: run.Terminal.OutScreen is null));
        if (run.IsJson) return ExitCode.Ok;
        if (list.NextPageToken.Length > 0) await run.Terminal.Error.WriteLineAsync($"swim: there are more workflows; continue with --page {Printable.Line(list.NextPageToken)}").ConfigureAwait(false);
        if (list.Incomplete) await run.Terminal.Error.WriteLineAsync($"swim: {ListText.Unreached(list)}").ConfigureAwait(false);
        return ExitCode.Ok;
    }

    private ListWorkflowsRequest Request(ParseResult parsed)
    {
        var request = new ListWorkflowsRequest
        {
            Namespace = parsed.GetValue(_space),
            NamePrefix = parsed.GetValue(_name),
            IdPrefix = parsed.GetValue(_id),
            PageToken = parsed.GetValue(_page),
        };
        var words = (parsed.GetValue(_states) ?? []).SelectMany(static given => given.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
        request.States.AddRange(words.Select(StateOf).Distinct());
        return request;
    }

    public static WorkflowState StateOf(string given) => States.TryGetValue(given.ToUpperInvariant(), out var state)
        ? state
        : throw new BadInputException($"--state '{given}' is not a state of a workflow: use {string.Join(", ", States.Keys)}.{NearestName.Suggest(given, States.Keys)}");
}
