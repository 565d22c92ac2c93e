using System.CommandLine;
using Swim.Cli.Output;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim rtt</c>, which shows the round-trip times between members.</summary>
internal static class RttCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("rtt", "Shows round-trip times from the connected node to every member, to one NODE, or between two.");
        var node = new Argument<string?>("NODE")
        {
            Description = "Name of a member, the first digits of its ID, or its gRPC address HOST:PORT.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var other = new Argument<string?>("OTHER")
        {
            Description = "A second member. The time between the two is estimated.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        command.Add(node);
        command.Add(other);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var (first, second) = (parsed.GetValue(node) ?? "", parsed.GetValue(other) ?? "");
            var (from, to) = second.Length == 0 ? ("", first) : (first, second);
            run.Print(await run.WaitForReplyAsync(run.Client.RttAsync(from, to, deadline)).ConfigureAwait(false), RttText.Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
