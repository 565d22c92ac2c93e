using System.CommandLine;
using Swim.Cli.Completion;
using Swim.Core.Workflows;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim completion</c>, which prints a shell completion script, and the hidden <c>swim complete</c> command that those
/// scripts call.
/// </summary>
internal static class CompletionCommand
{
    public static Command Create(CommandRunner runner, Terminal terminal)
    {
        var command = new Command("completion", "Prints a completion script for a shell.");
        var shell = new Argument<string>("SHELL")
        {
            Description = string.Join(", ", CompletionScripts.Shells) + ".",
            CompletionSources = { _ => CompletionScripts.Shells },
        };
        command.Add(shell);
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, _ =>
        {
            var shellName = parsed.GetRequiredValue(shell);
            if (!CompletionScripts.Shells.Contains(shellName))
                throw new BadInputException($"There is no script for '{shellName}'. Use one of {string.Join(", ", CompletionScripts.Shells)}.{NearestName.Suggest(shellName, CompletionScripts.Shells)}");
            terminal.Out.Write(CompletionScripts.For(shellName));
            return ExitCode.Ok;
        }));
        return command;
    }

    /// <summary>
    /// Creates the hidden command that the scripts call. It prints one line for each candidate: the word, a tab and a description.
    /// </summary>
    public static Command CreateHiddenComplete(Terminal terminal, RootCommand root)
    {
        var command = new Command("complete", "Prints the completions for a partial command line.") { Hidden = true };
        var line = new Argument<string>("LINE") { Description = "The line up to the cursor." };
        command.Add(line);
        command.SetAction(parsed =>
        {
            foreach (var (word, description) in Completer.Complete(root, parsed.GetRequiredValue(line)))
                terminal.Out.WriteLine($"{word}\t{description}");
            return ExitCode.Ok;
        });
        return command;
    }
}
