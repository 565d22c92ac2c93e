using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim namespace</c>, which shows and sets the limits of namespaces.</summary>
internal static class NamespaceCommand
{
    public static Command Create(CommandRunner runner) =>
        new("namespace", "Shows and sets the limits of namespaces.") { List(runner), Set(runner) };

    private static Command List(CommandRunner runner)
    {
        var command = new Command("list", "Lists the namespaces that have limits, with their current usage.");
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            run.Print(await run.WaitForReplyAsync(run.Client.ListNamespacesAsync(new(), deadline)).ConfigureAwait(false), Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static Command Set(CommandRunner runner)
    {
        var name = new Argument<string>("NAME") { Description = "The namespace." };
        var (workflows, queued) =
            (CountOption("--max-workflows", "Maximum open workflows."), CountOption("--max-queued", "Maximum queued tasks."));
        var rate = new Option<string?>("--rate") { Description = "Rate limit for submissions, such as 100/min.", HelpName = "N/TIME" };
        var command =
            new Command("set", "Replaces the limits of a namespace. Limits that you omit are removed.") { name, workflows, queued, rate };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var request = new SetNamespaceRequest { Name = parsed.GetValue(name), Rate = parsed.GetValue(rate) ?? "" };
            (request.MaxWorkflows, request.MaxQueued) = (parsed.GetValue(workflows), parsed.GetValue(queued));
            run.Print(await run.WaitForReplyAsync(run.Client.SetNamespaceAsync(request, deadline)).ConfigureAwait(false),
                static (writer, updated) =>
                writer.WriteLine(
                    Printable.Line($"{updated.Name}: workflows {FormatLimit(updated.MaxWorkflows)}, queued {FormatLimit(updated.MaxQueued)}, rate {FormatRate(updated)}")));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static Option<int> CountOption(string name, string description) =>
        new(name) { Description = $"{description} 0 means no limit.", HelpName = "N", CustomParser = WholeNumber.Read };

    private static void Write(TextWriter writer, ListNamespacesResponse list)
    {
        var table = new TextTable("NAME", "WORKFLOWS", "QUEUED", "RATE");
        foreach (var status in list.Namespaces)
            table.Add(status.Name, $"{status.Workflows} of {FormatLimit(status.MaxWorkflows)}",
                $"{status.Queued} of {FormatLimit(status.MaxQueued)}", FormatRate(status));
        table.WriteTo(writer);
    }

    private static string FormatLimit(int limit) => limit == 0 ? "any" : $"{limit}";

    private static string FormatRate(NamespaceStatus status) => status.Rate.Length == 0 ? "any" : status.Rate;
}
