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
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            run.Print(await run.AskAsync(run.Client.ListNamespacesAsync(new(), limit)).ConfigureAwait(false), Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static Command Set(CommandRunner runner)
    {
        var name = new Argument<string>("NAME") { Description = "The namespace." };
        var (workflows, queued) =
            (Count("--max-workflows", "Maximum open workflows."), Count("--max-queued", "Maximum queued tasks."));
        var rate = new Option<string?>("--rate") { Description = "Rate limit for submissions, such as 100/min.", HelpName = "N/TIME" };
        var command =
            new Command("set", "Replaces the limits of a namespace. Limits that you omit are removed.") { name, workflows, queued, rate };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var request = new SetNamespaceRequest { Name = parsed.GetValue(name), Rate = parsed.GetValue(rate) ?? "" };
            (request.MaxWorkflows, request.MaxQueued) = (parsed.GetValue(workflows), parsed.GetValue(queued));
            run.Print(await run.AskAsync(run.Client.SetNamespaceAsync(request, limit)).ConfigureAwait(false), static (writer, set) =>
                writer.WriteLine(
                    Printable.Line($"{set.Name}: workflows {Most(set.MaxWorkflows)}, queued {Most(set.MaxQueued)}, rate {Rate(set)}")));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static Option<int> Count(string name, string what) =>
        new(name) { Description = $"{what} 0 means no limit.", HelpName = "N", CustomParser = WholeNumber.Read };

    private static void Write(TextWriter writer, ListNamespacesResponse list)
    {
        var table = new TextTable("NAME", "WORKFLOWS", "QUEUED", "RATE");
        foreach (var one in list.Namespaces)
            table.Add(one.Name, $"{one.Workflows} of {Most(one.MaxWorkflows)}", $"{one.Queued} of {Most(one.MaxQueued)}", Rate(one));
        table.WriteTo(writer);
    }

    private static string Most(int limit) => limit == 0 ? "any" : $"{limit}";

    private static string Rate(NamespaceStatus one) => one.Rate.Length == 0 ? "any" : one.Rate;
}
