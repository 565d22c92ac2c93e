using System.CommandLine;
using Swim.Cli.Contexts;
using Swim.Client;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>
/// Defines and reads the global options of <c>swim</c>: the nodes to connect to, the output format and the timeout. A context is a named
/// list of node addresses that the user has saved with <c>swim context</c>.
/// </summary>
/// <param name="environment">Returns the value of an environment variable, or null if it isn't set.</param>
public sealed class ConnectionOptions(Func<string, string?> environment)
{
    /// <summary>The environment variable that lists the servers if the command line doesn't.</summary>
    public const string ServerVariable = "SWIM_SERVER";

    /// <summary>
    /// The environment variable that selects a context if neither the command line nor <see cref="ServerVariable"/> selects servers.
    /// </summary>
    public const string ContextVariable = "SWIM_CONTEXT";

    // Details: You can also write `http://HOST:PORT/`.
    private readonly Option<string?> _server = new("--server", "-s")
    {
        Description =
            $"gRPC addresses of nodes, tried in order. Default: ${ServerVariable}, then the current context, then "
                + $"127.0.0.1:{ServerAddress.DefaultPort}.",
        HelpName = "HOST[:PORT],...",
        Recursive = true,
    };

    // Links: [context](docs/reference/cli.md#contexts)
    private readonly Option<string?> _context = new("--context")
    {
        Description = $"Name of a saved context (see 'swim context'). Default: ${ContextVariable}, then the current context.",
        HelpName = "NAME",
        Recursive = true,
    };

    // Links: [json](docs/reference/cli.md#json)
    private readonly Option<string> _output = new("--output", "-o")
    {
        Description = "Output format: text, or json for scripts.",
        HelpName = "text|json",
        Recursive = true,
        CompletionSources = { "text", "json" },
        DefaultValueFactory = _ => "text",
    };

    // Details: The timeout doesn't apply to the workflow itself.
    private readonly Option<string?> _timeout = new("--timeout")
    {
        Description =
            "Timeout for the whole command, such as 1m30s. Default: 30s, or none while following a workflow or waiting for a node.",
        HelpName = "TIME",
        Recursive = true,
    };

    /// <summary>The file that stores the contexts, or null if the environment provides no location for it.</summary>
    public ContextFile? File { get; } = ContextFile.Locate(environment);

    /// <summary>Adds the options to the root command, from which every subcommand inherits them.</summary>
    public void AddTo(RootCommand root)
    {
        _context.CompletionSources.Add(_ => ContextNames());
        root.Add(_server);
        root.Add(_context);
        root.Add(_output);
        root.Add(_timeout);
    }

    /// <summary>True for <c>-o json</c>.</summary>
    /// <exception cref="BadInputException">The format is neither text nor json.</exception>
    public bool IsJson(ParseResult parsed) => parsed.GetValue(_output)?.ToUpperInvariant() switch
    {
        "JSON" => true,
        "TEXT" => false,
        _ => throw new BadInputException($"--output '{parsed.GetValue(_output)}' is not a format: use text or json."),
    };

    /// <summary>Returns the value of <c>--timeout</c>, or null if the option is absent.</summary>
    /// <exception cref="BadInputException">The value isn't a valid duration.</exception>
    public TimeSpan? Timeout(ParseResult parsed)
    {
        if (parsed.GetValue(_timeout) is not { } text) return null;
        return Duration.TryParse(text, out var timeout)
            ? timeout
            : throw new BadInputException(
                $"--timeout '{text}' is not a duration: write a number with ms, s, m, h or d, such as 1m30s, more than zero and at most 7 days.");
    }

    /// <summary>
    /// Returns the arguments to append to another command so that it connects to the same servers. The string is empty if the servers
    /// weren't selected on the command line.
    /// </summary>
    public string ServerArguments(ParseResult parsed) =>
        parsed.GetValue(_server) is { } servers
            ? $" -s {servers}"
            : parsed.GetValue(_context) is { } context ? $" --context {context}" : "";

    /// <summary>
    /// Returns true if the addresses come directly from <c>--server</c> or <c>SWIM_SERVER</c>, rather than from a context.
    /// </summary>
    internal bool HasExplicitServers(ParseResult parsed) =>
        parsed.GetValue(_server) is not null || (!HasContextOption(parsed) && Variable(ServerVariable) is not null);

    /// <summary>Returns true if the command line contains <c>--context</c>.</summary>
    internal bool HasContextOption(ParseResult parsed) => parsed.GetValue(_context) is not null;

    /// <summary>
    /// Returns the addresses to connect to. The order of precedence is <c>--server</c> or <c>--context</c>, <c>SWIM_SERVER</c>,
    /// <c>SWIM_CONTEXT</c>, the current context, and the default address.
    /// </summary>
    /// <exception cref="BadInputException">An address is invalid, the context doesn't exist, or both options are present.</exception>
    public IReadOnlyList<ServerAddress> Servers(ParseResult parsed)
    {
        if (parsed.GetValue(_server) is { } addresses)
            return parsed.GetValue(_context) is null
                ? ParseServers("--server", addresses)
                : throw new BadInputException("--server and --context cannot be combined: give one.");
        if (parsed.GetValue(_context) is null && Variable(ServerVariable) is { } text) return ParseServers(ServerVariable, text);
        return ContextName(parsed) is { } name ? Contexts()[name] : new SwimClientOptions().Servers;
    }

    /// <summary>Returns the name of the requested context, or else of the current context, or null if there is neither.</summary>
    /// <exception cref="BadInputException">The context file is invalid.</exception>
    public string? ContextName(ParseResult parsed) => parsed.GetValue(_context) ?? Variable(ContextVariable) ?? Contexts().Current;

    /// <summary>Reads the saved contexts.</summary>
    /// <exception cref="BadInputException">The context file is invalid.</exception>
    public ContextSet Contexts() => File?.Read() ?? new ContextSet([]);

    /// <summary>Returns the names of all contexts for shell completion, or no names if the context file is invalid.</summary>
    public IEnumerable<string> ContextNames()
    {
        try
        {
            return Contexts().Contexts.Keys;
        }
        catch (BadInputException)
        {
            return []; // The error is reported when the user runs the command.
        }
    }

    private string? Variable(string name) => SettingText.Variable(environment, name);

    /// <summary>
    /// Parses comma-separated addresses. <paramref name="source"/> names the option or variable that they came from, for error messages.
    /// </summary>
    /// <exception cref="BadInputException">An address is invalid, or the list is empty.</exception>
    public static IReadOnlyList<ServerAddress> ParseServers(string source, string text)
    {
        if (QuotedText.IsQuoted(text)) throw new BadInputException($"{source} {QuotedText.Error}");
        if (ServerAddress.TryParseList(text, out var servers, out var invalidAddress)) return servers;
        if (string.IsNullOrWhiteSpace(text))
            throw new BadInputException($"{source} is empty: write HOST or HOST:PORT. Separate multiple addresses with commas.");
        throw new BadInputException(invalidAddress.StartsWith("https:", StringComparison.OrdinalIgnoreCase)
            ? $"{source}: '{invalidAddress}' is a URL: write HOST:PORT. To use TLS, save a token with 'swim login'."
            : $"{source}: '{invalidAddress}' is not an address: write HOST or HOST:PORT. Separate multiple addresses with commas.");
    }
}
