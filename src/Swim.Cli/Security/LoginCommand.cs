using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Contexts;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Client.Security;

namespace Swim.Cli.Security;

/// <summary>
/// Implements <c>swim login</c>, which verifies a token against the cluster, saves it in a context, and makes that context current.
/// </summary>
internal sealed class LoginCommand(CommandRunner runner, ConnectionOptions connection, Terminal terminal)
{
    private readonly Argument<string> _token = new("TOKEN") { Description = "A token from 'swim token user', or - for standard input." };
    private readonly Option<string?> _name =
        new("--as") { Description = "Name of the context. Default: the cluster name.", HelpName = "NAME" };

    public Command Create()
    {
        var command = new Command("login", "Saves a token and its addresses as a context, and selects it.") { _token, _name };
        command.SetAction((parsed, cancel) => runner.RunAsync(
            parsed, _ => Task.FromResult(CreateOptions(parsed)), CommandRunner.DefaultTimeout,
            (run, deadline) => SaveAsync(run, parsed, deadline), cancel));
        return command;
    }

    private SwimClientOptions CreateOptions(ParseResult parsed)
    {
        var argument = parsed.GetRequiredValue(_token);
        var text = ClusterToken.Clean(argument == "-" ? Credential.ReadFrom(terminal.In()) : argument);
        if (ClusterToken.FindError(text, ClusterToken.UserPrefix) is { } error) throw new BadInputException($"TOKEN {error}");
        var hasExplicitServers = connection.HasExplicitServers(parsed) || connection.HasContextOption(parsed);
        var servers = !hasExplicitServers && ClusterToken.Read(text)!.Servers is { Count: > 0 } tokenServers
            ? tokenServers
            : connection.Servers(parsed);
        return new SwimClientOptions { Token = text, Servers = servers };
    }

    private async Task<int> SaveAsync(CommandRun run, ParseResult parsed, CancellationToken deadline)
    {
        var file = connection.File ?? throw new BadInputException("There is no directory for contexts. Set XDG_CONFIG_HOME or HOME.");
        var cluster = (await run.WaitForReplyAsync(run.Client.StatusAsync(deadline)).ConfigureAwait(false)).Cluster;
        var name = parsed.GetValue(_name) ?? (connection.HasContextOption(parsed) ? connection.ContextName(parsed) : null)
            ?? (ContextSet.IsValidName(cluster) ? cluster : "swim");
        var (contexts, token) = (file.Read(), ClusterToken.Read(run.Options.Token!)!);
        contexts.Set(name, run.Options.Servers);
        contexts.SetToken(name, run.Options.Token!);
        contexts.Use(name);
        file.Write(contexts);
        var json =
            new JsonObject { ["context"] = name, ["name"] = token.Name, ["grants"] = token.Grants, ["expires"] = $"{token.Expires:s}Z" };
        var text = Printable.Line($"using {name} as {token.Name}, with the grants '{token.Grants}' until {token.Expires:u}");
        await terminal.Out.WriteLineAsync(run.IsJson ? json.ToJsonString() : text).ConfigureAwait(false);
        return ExitCode.Ok;
    }
}
