using System.CommandLine;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim history</c>, which lists a workflow's events in chronological order.</summary>
internal static class HistoryCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("history", "Shows what happened to a workflow and its children, oldest first.");
        var id = new WorkflowIdArgument(command);
        var task = new Argument<string?>("TASK") { Description = "Shows only this task.", Arity = ArgumentArity.ZeroOrOne };
        command.Add(task);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            var request =
                new GetHistoryRequest { Namespace = id.Namespace(parsed), WorkflowId = workflowId, TaskId = parsed.GetValue(task) ?? "" };
            var history = await run.WaitForReplyAsync(ReadAsync(run.Client, request, deadline)).ConfigureAwait(false);
            var names = new NodeNames(run.Client);
            if (!run.IsJson) await names.RefreshAsync(deadline).ConfigureAwait(false);
            var chain = run.IsJson ? null : await ChainLookup.FindAsync(run, workflowId, request.Namespace, deadline).ConfigureAwait(false);
            run.Print(history, (writer, result) =>
            {
                ChainText.WriteEarlier(writer, chain);
                Write(writer, result, names.Of);
                ChainText.WriteLater(writer, chain, command.Name, request.Namespace);
            });
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static async Task<GetHistoryResponse> ReadAsync(SwimClient client, GetHistoryRequest request, CancellationToken cancel)
    {
        var all = new GetHistoryResponse();
        while (true)
        {
            var page = await client.HistoryAsync(request, cancel).ConfigureAwait(false);
            all.Entries.AddRange(page.Entries);
            if (page.NextPageToken.Length == 0 || page.NextPageToken == request.PageToken) return all;
            request.PageToken = page.NextPageToken;
        }
    }

    private static void Write(TextWriter writer, GetHistoryResponse history, Func<string, string> nameOf)
    {
        var table = new TextTable("TIME", "TASK", "ATTEMPT", "WHO", "WHAT");
        foreach (var entry in history.Entries)
        {
            var actor = entry.Executor.Length > 0 ? nameOf(entry.Executor) : entry.By;
            var kind = entry.Kind == HistoryKind.RolledBack ? "rollback" : entry.Kind.ToString().ToLowerInvariant();
            var description = $"{kind} {entry.Text}".TrimEnd();
            table.Add(
                UtcTimestamp.Text(entry.UnixMs), OrDash(entry.Task), entry.Attempt == 0 ? "-" : $"{entry.Attempt}", OrDash(actor),
                OrDash(description));
        }

        table.WriteTo(writer);
    }

    private static string OrDash(string text) => text.Length == 0 ? "-" : Printable.Line(text);
}
