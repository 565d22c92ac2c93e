using System.CommandLine;
using Swim.V1;

namespace Swim.Cli.Backups;

/// <summary>Implements <c>swim cluster resume</c>. A restored cluster starts paused, and this command ends the pause.</summary>
internal static class ClusterCommand
{
    public static Command Create(CommandRunner runner)
    {
        var resume = new Command(
            "resume", "Lets a restored cluster start tasks, fire schedules and delete old workflows. It cannot be undone.");
        resume.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            run.Print(await run.WaitForReplyAsync(run.Client.ResumeClusterAsync(deadline)).ConfigureAwait(false), Write);
            return ExitCode.Ok;
        }, cancel));
        return new Command("cluster", "Manages the cluster as a whole.") { resume };
    }

    private static void Write(TextWriter writer, ResumeClusterResponse response)
    {
        writer.WriteLine(response.WasPaused ? "The cluster is resumed." : "The cluster is not paused.");
        if (!response.Durable)
            writer.WriteLine("Only one node has stored this change so far. It is replicated when the other nodes can be reached.");
    }
}
