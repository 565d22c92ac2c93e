using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim erase</c>, which deletes the workflows that match a filter, and waits until every member has rewritten its files. It
/// succeeds only if a complete list then has no match.
/// </summary>
internal sealed class EraseCommand(WorkflowFilter filter, HeaderFilter headers)
{
    private const int CountMax = 100_000;
    private const int MaxConcurrency = 32;

    // The first run of a chain can be deleted only after its newest run, and that run only after it has been linked.
    private const int DeletionRoundsMax = 3;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private readonly Option<bool> _yes = new("--yes") { Description = "Erases the workflows. Without it, they are only listed." };

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("erase", "Deletes the matching workflows, and waits until their data has left every node's files.");
        var self = new EraseCommand(new WorkflowFilter(command), new HeaderFilter(command));
        command.Add(self._yes);
        command.SetAction(
            (parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, (run, limit) => self.RunAsync(run, parsed, limit), cancel));
        return command;
    }

    private static async Task DeleteAsync(SwimClient client, ListWorkflowsResponse matches, Outcome outcome, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancel };
        for (var round = 0; round < DeletionRoundsMax; round++)
        {
            var pending = matches.Workflows.Where(workflow => !outcome.Deleted.Contains(workflow.WorkflowId)).ToList();
            await Parallel.ForEachAsync(pending, options, async (workflow, token) =>
            {
                try
                {
                    await client.DeleteAsync(new() { Namespace = workflow.Namespace, WorkflowId = workflow.WorkflowId }, token)
                        .ConfigureAwait(false);
                    lock (outcome) outcome.OnDeleted(workflow.WorkflowId);
                }
                catch (SwimException failure)
                {
                    lock (outcome) outcome.Remaining[workflow.WorkflowId] = $"{failure.Code}: {failure.Message}";
                }
            }).ConfigureAwait(false);
        }
    }

    private static async Task RewriteFilesAsync(SwimClient client, Outcome outcome, CancellationToken cancel)
    {
        while (true)
        {
            outcome.Files = await client.EraseDeletedAsync(outcome.Files.RequestId, cancel).ConfigureAwait(false);
            if (!outcome.Files.Members.Any(static member => member.InProgress)) return;
            await Task.Delay(PollPeriod, cancel).ConfigureAwait(false);
        }
    }

    private static void Write(CommandRun run, Outcome outcome)
    {
        var writer = run.Terminal.Out;
        if (run.IsJson)
        {
            writer.WriteLine(outcome.ToJson().ToJsonString());
            return;
        }

        foreach (var (id, reason) in outcome.Remaining) writer.WriteLine(Printable.Line($"{id}  {reason}"));
        foreach (var member in outcome.Files.Members)
            writer.WriteLine(Printable.Line($"{member.Name}: {(member.Problem.Length > 0 ? $"not erased. {member.Problem}" : "erased")}"));
        writer.WriteLine($"erase: {outcome.Deleted.Count} deleted, {outcome.Remaining.Count} remaining");
        writer.WriteLine(outcome switch
        {
            { IsComplete: false } => "The erasure is not complete. Fix the problems, and run the command again.",
            { Deleted.Count: 0 } =>
                "No workflow matches, so check the filter and the namespace. What was deleted earlier has left the files.",
            _ => "The data has left the files of every member. Backups aren't covered.",
        });
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        filter.RejectEmptyOptions(parsed);
        var request = filter.BuildRequest(parsed, TimeProvider.System);
        if (request is { Labels.Count: 0, Key: "", IdPrefix: "", Search: "" } && !headers.IsSet(parsed))
            throw new BadInputException("Nothing was done. Select the workflows with --label, --header, --key, --id or --search.");
        var (matches, outcome) = (await FindAsync().ConfigureAwait(false), new Outcome());
        var isIndirect = request is { Key: "", IdPrefix: "" } && (request.Labels.Count > 0 || headers.IsSet(parsed));
        var shared = await SharedEntityCheck.FindAsync(run.Client, isIndirect ? matches.Workflows : [], request.Labels, cancel)
            .ConfigureAwait(false);
        foreach (var entity in shared)
        {
            matches.Workflows.Remove(entity);
            outcome.Remaining[entity.WorkflowId] = SharedEntityCheck.Describe(entity);
        }

        if (!parsed.GetValue(_yes))
        {
            foreach (var (id, reason) in outcome.Remaining)
                await run.Terminal.Error.WriteLineAsync(Printable.Line($"swim: {id} is left out. {reason}")).ConfigureAwait(false);
            run.Print(matches, static (writer, list) =>
            {
                ListText.Write(writer, list.Workflows, showFullIds: true);
                writer.WriteLine($"Nothing was done. To erase these {list.Workflows.Count}, add --yes");
            });
            return ExitCode.Ok;
        }

        // The outcome is also written after a timeout or an error, because it names the members that haven't finished.
        try
        {
            await DeleteAsync(run.Client, matches, outcome, cancel).ConfigureAwait(false);
            await RewriteFilesAsync(run.Client, outcome, cancel).ConfigureAwait(false);
            var left = await FindAsync().ConfigureAwait(false);
            foreach (var workflow in left.Workflows) outcome.Remaining.TryAdd(workflow.WorkflowId, "It was found after the deletion.");
            outcome.IsChecked = !left.Incomplete;
        }
        finally
        {
            Write(run, outcome);
        }

        return outcome.IsComplete ? ExitCode.Ok : outcome.Remaining.Count > 0 ? ExitCode.Failed : ExitCode.Unreachable;

        async Task<ListWorkflowsResponse> FindAsync()
        {
            var list = await headers.ReadAsync(run, parsed, request, CountMax, cancel).ConfigureAwait(false);
            if (list.NextPageToken.Length > 0)
                throw new BadInputException($"More than {CountMax} workflows match: narrow the filter with --since and --until.");
            if (list.Incomplete)
                await run.Terminal.Error.WriteLineAsync($"swim: {ListText.DescribeUnreachable(list)}").ConfigureAwait(false);

            // A child is deleted with its top-level workflow.
            if (list.Workflows.FirstOrDefault(static workflow => workflow.ParentId.Length > 0) is { } child)
                throw new BadInputException($"{child.WorkflowId} is a child. Select its top-level workflow instead.");
            return list;
        }
    }

    private sealed class Outcome
    {
        public SortedSet<string> Deleted { get; } = new(StringComparer.Ordinal);

        /// <summary>The matching workflows that still exist, by ID, each with the reason.</summary>
        public SortedDictionary<string, string> Remaining { get; } = new(StringComparer.Ordinal);

        public EraseDeletedResponse Files { get; set; } = new();

        /// <summary>True once the whole cluster has been searched for matches again, after the files were rewritten.</summary>
        public bool IsChecked { get; set; }

        public bool IsComplete => IsChecked && Files.Complete && Remaining.Count == 0;

        public void OnDeleted(string id)
        {
            Deleted.Add(id);
            Remaining.Remove(id);
        }

        public JsonObject ToJson() => new()
        {
            ["complete"] = IsComplete,
            ["deleted"] = new JsonArray([.. Deleted.Select(static id => (JsonNode)id)]),
            ["remaining"] = new JsonObject(Remaining.Select(static entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value))),
            ["members"] = new JsonArray([.. Files.Members.Select(static member => JsonNode.Parse(JsonText.Of(member)))]),
        };
    }
}
