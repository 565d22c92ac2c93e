using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Contexts;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Node.Configuration;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim context</c>, which manages contexts. A context is a saved name for the addresses of a cluster.</summary>
internal sealed class ContextCommand(CommandRunner runner, ConnectionOptions connection, Terminal terminal)
{
    public Command Create()
    {
        var command = new Command("context", "Manages contexts, which are named sets of cluster addresses.");
        command.Add(Add());
        command.Add(CreateForExistingContext("use", "Selects the context for commands that don't specify servers.",
            static (contexts, name) =>
        {
            contexts.Use(name);
            return $"using {name}: {Addresses(contexts[name])}";
        }));
        command.Add(CreateForExistingContext("remove", "Deletes a context.", static (contexts, name) =>
        {
            contexts.Remove(name);
            return $"removed {name}";
        }));
        command.Add(List());
        command.Add(Current());
        return command;
    }

    private Command Add()
    {
        var command = new Command("add", "Adds a context, or replaces the addresses of an existing one.");
        var name = new Argument<string>("NAME") { Description = "Letters, digits, dots, dashes and underscores." };
        var addresses = new Argument<string[]>("ADDRESS")
        {
            HelpName = "HOST[:PORT],...",
            Description = "gRPC addresses of nodes of one cluster, tried in this order.",
            Arity = ArgumentArity.OneOrMore,
        };
        command.Add(name);
        command.Add(addresses);
        command.SetAction(parsed => UpdateContexts(parsed, contexts =>
        {
            var (contextName, text) = (parsed.GetRequiredValue(name), string.Join(',', parsed.GetRequiredValue(addresses)));
            var servers = ConnectionOptions.ParseServers("ADDRESS", text);
            return $"{(contexts.Set(contextName, servers) ? "added" : "changed")} {contextName}: {Addresses(servers)}";
        }));
        return command;
    }

    private Command CreateForExistingContext(string verb, string description, Func<ContextSet, string, string> change)
    {
        var command = new Command(verb, description);
        var name = new Argument<string>("NAME")
        {
            Description = "Name of the context.",
            CompletionSources = { _ => connection.ContextNames() },
        };
        command.Add(name);
        command.SetAction(parsed => UpdateContexts(parsed, contexts => change(contexts, parsed.GetRequiredValue(name))));
        return command;
    }

    private Command List()
    {
        var command = new Command("list", "Lists the contexts. An asterisk marks the current one.");
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            var contexts = connection.Contexts();
            if (isJson) terminal.Out.WriteLine(ToJson(contexts));
            else Write(contexts, connection.ContextName(parsed));
            return ExitCode.Ok;
        }));
        return command;
    }

    private Command Current()
    {
        var command = new Command("current", "Prints the name of the current context; exit code 2 if there is none.");
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            var name = connection.ContextName(parsed)
                ?? throw new BadInputException("No context is in use. Select one with 'swim context use'.");
            var servers = connection.Contexts()[name];
            terminal.Out.WriteLine(isJson ? ToJson(name, servers).ToJsonString() : name);
            if (SettingText.Variable(terminal.Environment, ConnectionOptions.ServerVariable) is not null)
                terminal.Error.WriteLine($"swim: ${ConnectionOptions.ServerVariable} is set and overrides it");
            return ExitCode.Ok;
        }));
        return command;
    }

    /// <summary>Reads the context file, applies the change, saves the file, and prints the message that the change returned.</summary>
    private Task<int> UpdateContexts(ParseResult parsed, Func<ContextSet, string> change) => runner.RunLocallyAsync(parsed, isJson =>
    {
        var file = connection.File ?? throw new BadInputException("There is no directory for contexts. Set XDG_CONFIG_HOME or HOME.");
        var contexts = file.Read();
        var message = change(contexts);
        file.Write(contexts);
        terminal.Out.WriteLine(isJson ? ToJson(contexts) : message);
        return ExitCode.Ok;
    });

    private void Write(ContextSet contexts, string? currentName)
    {
        var table = new TextTable("NAME", "SERVERS");
        foreach (var (name, servers) in contexts.Contexts) table.Add(name == currentName ? $"{name} *" : name, Addresses(servers));
        table.WriteTo(terminal.Out);
    }

    private static string Addresses(IEnumerable<ServerAddress> servers) => string.Join(", ", servers);

    private static string ToJson(ContextSet contexts) => new JsonObject
    {
        ["current"] = contexts.Current,
        ["contexts"] = new JsonArray([.. contexts.Contexts.Select(static context => ToJson(context.Key, context.Value))]),
    }.ToJsonString();

    private static JsonObject ToJson(string name, IEnumerable<ServerAddress> servers) =>
        new() { ["name"] = name, ["servers"] = new JsonArray([.. servers.Select(static server => JsonValue.Create(server.ToString()))]) };
}
