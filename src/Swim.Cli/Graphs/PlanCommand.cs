using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Commands;
using Swim.Cli.Output;
using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Cli.Graphs;

/// <summary>
/// Implements <c>swim plan</c>, which shows how a workflow document would be executed, and which nodes could run each task.
/// </summary>
internal static class PlanCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("plan", "Shows a workflow document's execution plan, and which nodes could run each task. Runs nothing.");
        var document = new DocumentFile(command);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            if (await ReadAsync(run, document, parsed, deadline).ConfigureAwait(false) is not { } definition) return ExitCode.BadInput;
            var executors = await run.WaitForReplyAsync(AvailableExecutors.QueryAsync(run.Client, deadline)).ConfigureAwait(false);
            Print(run, new PlanJson(executors).Build(definition), executors.Error);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    /// <summary>
    /// Parses the document locally, and permits everything that some cluster could permit. If the document is invalid, prints its errors
    /// and returns null.
    /// </summary>
    public static async Task<WorkflowDefinition?> ReadAsync(
        CommandRun run, DocumentFile file, ParseResult parsed, CancellationToken cancel)
    {
        var text = await file.ReadAsync(parsed, run.Terminal, cancel).ConfigureAwait(false);
        var included = await file.ReadIncludedAsync(parsed, text, cancel).ConfigureAwait(false);
        var options = new ReaderOptions { AllowShell = true, RetentionAbove = TimeSpan.Zero, IsServed = static _ => true };
        var result = WorkflowDocument.Read(text, file.Format(parsed), options, included);
        var errors = result.Errors.Select(error =>
            Printable.Line($"{file.Name(parsed)}{(error.Line == 0 ? "" : $":{error.Line}:{error.Column}")}: {error.Message}")).ToList();
        if (run.IsJson && errors.Count > 0) throw new BadInputException(string.Join('\n', errors));
        errors.ForEach(run.Terminal.Error.WriteLine);
        return result.Definition;
    }

    private static void Print(CommandRun run, JsonObject plan, string? clusterError)
    {
        if (run.IsJson)
        {
            run.Terminal.Out.WriteLine(PlanJson.TextOf(new JsonObject { ["workflow"] = plan, ["cluster_error"] = clusterError ?? "" }));
            return;
        }

        PlanText.Write(run.Terminal.Out, plan);
        if (clusterError is not null)
            run.Terminal.Error.WriteLine(Printable.Line($"swim: Cannot determine which nodes could run the tasks. {clusterError}"));
    }
}
