using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Swim.Cli.Backups;
using Swim.Cli.Commands;
using Swim.Cli.Compose;
using Swim.Cli.Dev;
using Swim.Cli.Graphs;
using Swim.Cli.Logs;
using Swim.Cli.Mcp;
using Swim.Cli.Output;
using Swim.Cli.Schema;
using Swim.Cli.Security;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>Defines the command tree of the <c>swim</c> executable, and parses and runs a command line.</summary>
public static class CommandLine
{
    // Response files are disabled, because Swim gives @ its own meaning in @latest and --input @FILE.
    internal static readonly ParserConfiguration Parser = new() { ResponseFileTokenReplacer = null };

    /// <summary>Parses the arguments, runs the selected command, and returns its <see cref="ExitCode"/>.</summary>
    public static async Task<int> RunAsync(IReadOnlyList<string> args, Terminal terminal, CancellationToken interrupted)
    {
        terminal = terminal with { Out = new EscapingWriter(terminal.Out), Error = new EscapingWriter(terminal.Error) };
        var root = CreateRoot(terminal);
        var parsed = Parse(root, args);
        var errors = EmptyValues.FindErrors(parsed, args).ToList();
        if (errors.Count == 0) errors.AddRange(UsageErrors.Find(parsed));
        // The environment doesn't matter to --help and --version, which have their own actions.
        if (parsed.CommandResult.Command is var command && parsed.Action == command.Action)
            errors.AddRange(EnvironmentCheck.FindErrors(terminal, startsNode: command.Name == NodeCommand.Name));
        if (errors.Count > 0)
        {
            foreach (var error in errors.Select(TokenMask.Apply))
                await terminal.Error.WriteLineAsync($"swim: {Printable.Line(error)}").ConfigureAwait(false);
            await terminal.Error.WriteLineAsync($"See {UsageErrors.CommandPath(parsed)} --help.").ConfigureAwait(false);
            return ExitCode.BadInput;
        }

        // The caller handles signals and unexpected exceptions, so the library's own handling is turned off.
        var invocation = new InvocationConfiguration
        {
            Output = terminal.Out,
            Error = terminal.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        return await parsed.InvokeAsync(invocation, interrupted).ConfigureAwait(false);
    }

    /// <summary>Creates the root command, with all subcommands and their options.</summary>
    public static RootCommand CreateRoot(Terminal terminal)
    {
        var root = new RootCommand("Decentralized job and workflow engine. Runs nodes, submits workflows and manages the cluster.");
        var version = root.Options.OfType<VersionOption>().Single();
        version.Description = "Shows the version and commit. Use it without a command.";
        version.Action = new PrintVersionAction();
        var connection = new ConnectionOptions(terminal.Environment);
        connection.AddTo(root);
        var runner = new CommandRunner(terminal, connection);
        root.Add(NodeCommand.Create(terminal));
        root.Add(DevCommand.Create(terminal, connection));
        root.Add(new ComposeCommand(runner, terminal).Create());
        root.Add(SubmitCommand.Create(runner));
        root.Add(new EnqueueCommand().Create(runner));
        root.Add(GetCommand.Create(runner));
        root.Add(RunCommand.Create(runner));
        root.Add(WatchCommand.Create(runner));
        root.Add(ListCommand.Create(runner));
        root.Add(MergesCommand.Create(runner));
        root.Add(ExplainCommand.Create(runner));
        root.Add(LogsCommand.Create(runner));
        root.Add(CancelCommand.Create(runner));
        root.Add(RescheduleCommand.Create(runner));
        root.Add(SignalCommand.Create(runner));
        root.Add(SignalCommand.CreateApprove(runner));
        root.Add(DiscardCommand.Create(runner));
        root.Add(RetryCommand.Create(runner));
        root.Add(RollbackCommands.Rollback(runner));
        root.Add(RollbackCommands.Waive(runner));
        root.Add(DeadLettersCommand.Create(runner));
        root.Add(OperateCommands.Pause(runner));
        root.Add(OperateCommands.Resume(runner));
        root.Add(OperateCommands.Delete(runner));
        root.Add(BulkCommand.Create(runner));
        root.Add(EraseCommand.Create(runner));
        root.Add(HistoryCommand.Create(runner));
        root.Add(JournalCommand.Create(runner));
        root.Add(new Schedules.ScheduleCommand(runner).Create());
        root.Add(new PoolCommand(runner).Create());
        root.Add(new BreakerCommand(runner).Create());
        root.Add(NamespaceCommand.Create(runner));
        root.Add(ValidateCommand.Create(runner));
        root.Add(PlanCommand.Create(runner));
        root.Add(new GraphCommand().Create(runner));
        root.Add(SchemaCommand.Create(runner, terminal));
        root.Add(WorkersCommand.Create(runner));
        root.Add(McpCommand.Create(runner));
        root.Add(NewCommand.Create(runner, terminal));
        root.Add(MembersCommand.Create(runner));
        root.Add(ReachCommand.Create(runner));
        root.Add(RttCommand.Create(runner));
        root.Add(MonitorCommand.Create(runner));
        root.Add(RingCommand.Create(runner));
        root.Add(ElectCommand.Create(runner));
        root.Add(DrainCommand.Create(runner));
        root.Add(LeaveCommand.Create(runner));
        root.Add(RemoveCommand.Create(runner));
        root.Add(LevelCommand.Create(runner));
        root.Add(BackupCommand.Create(runner));
        root.Add(new RestoreCommand(runner, terminal).Create());
        root.Add(ClusterCommand.Create(runner));
        root.Add(new KeysCommand(runner, terminal).Create());
        root.Add(new TokenCommand(runner, connection, terminal).Create());
        root.Add(new LoginCommand(runner, connection, terminal).Create());
        root.Add(CaCommand.Create(runner, terminal));
        root.Add(UiCommand.Create(runner));
        root.Add(StatusCommand.Create(runner));
        root.Add(HealthCommand.Create(runner, terminal));
        root.Add(new ContextCommand(runner, connection, terminal).Create());
        root.Add(new LogCommand(runner, terminal).Create());
        root.Add(CompletionCommand.Create(runner, terminal));
        root.Add(CompletionCommand.CreateHiddenComplete(terminal, root));
        return root;
    }

    // Parses once to find the selected command, and again if any of its Boolean switches had to be normalized. Other arguments, and
    // everything after "--", stay unchanged, because they may be names that only look like switches.
    private static ParseResult Parse(RootCommand root, IReadOnlyList<string> args)
    {
        var parsed = root.Parse(args, Parser);
        var normalized = args.TakeWhile(static argument => argument != "--")
            .Select(argument => NormalizeSwitch(argument, parsed.CommandResult)).ToList();
        normalized.AddRange(args.Skip(normalized.Count));
        return normalized.SequenceEqual(args) ? parsed : root.Parse(normalized, Parser);
    }

    // Rewrites a switch such as --wait=yes to --wait=true. The parser accepts only true and false, and would treat "yes" as an argument.
    private static string NormalizeSwitch(string argument, CommandResult command) =>
        argument.Split('=', 2) is [var name, var value] && HasSwitch(command, name)
        && SettingText.TryReadSwitch(value.Trim(), out var isOn)
            ? $"{name}={(isOn ? "true" : "false")}"
            : argument;

    private static bool HasSwitch(CommandResult result, string name) =>
        result.Command.Options.Any(option => option.Name == name && option.ValueType == typeof(bool))
        || (result.Parent is CommandResult parent && HasSwitch(parent, name));

    private sealed class PrintVersionAction : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(BuildInfo.Describe());
            return ExitCode.Ok;
        }
    }
}
