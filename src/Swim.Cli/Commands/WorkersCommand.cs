using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim workers</c>, which lists the workers of each pool and the tasks that they handle.</summary>
internal static class WorkersCommand
{
    private const int NamedMax = 3;

    public static Command Create(CommandRunner runner)
    {
        var pool = new Argument<string?>("POOL") { Description = "Shows only this pool.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("workers", "Lists the workers on all running nodes, and the tasks that they handle.") { pool };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            run.Print(await run.WaitForReplyAsync(run.Client.WorkersAsync(parsed.GetValue(pool) ?? "", deadline)).ConfigureAwait(false),
                Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static void Write(TextWriter writer, ListWorkersResponse response)
    {
        var table = new TextTable("POOL", "NODE", "SLOTS", "WORKERS", "CAPABILITIES", "TASKS");
        foreach (var group in response.Groups)
            table.Add(group.Pool, group.NodeName, $"{group.Slots}", WorkersOf(group), ListOf(group.Capabilities), ListOf(group.Tasks));
        if (response.Groups.Count > 0) table.WriteTo(writer);
        else writer.WriteLine("No workers. 'swim new worker' creates a worker project.");
    }

    private static string WorkersOf(WorkerGroup group) => group switch
    {
        { Workers: 0, Tasks.Count: 0 } => "not connected",
        { Workers: 0 } => "gone",
        { InProcess: true } => "in the node",
        _ => ListOf(group.WorkerIds.Take(NamedMax)) + (group.Workers > NamedMax ? $" and {group.Workers - NamedMax} more" : ""),
    };

    private static string ListOf(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("-"));
}
