using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Node.Configuration;

namespace Swim.Cli.Compose;

/// <summary>Implements <c>swim compose</c>, which validates its options and prints a Compose file.</summary>
internal sealed class ComposeCommand(CommandRunner runner, Terminal terminal)
{
    private const int LetteredZonesMax = 26;

    private readonly Option<int?> _nodes = new("--nodes")
    {
        Description = $"Number of nodes, 1 to {ComposeOptions.NodesMax}.",
        HelpName = "N",
        DefaultValueFactory = static _ => ComposeOptions.NodesDefault,
        CustomParser = static argument => WholeNumber.Read(argument),
    };

    // Details: A number from 1 to 26 names the zones `a`, `b` and so on. By default, nodes have no zone.
    private readonly Option<string?> _zones = new("--zones")
    {
        Description = "Number of zones, or their names. The nodes are assigned to them in rotation.",
        HelpName = "N|NAME,...",
    };

    private readonly Option<string?> _tls = new("--tls")
    {
        Description = "Requires TLS and tokens. The file's first comment shows how to create the keys and the workers' tokens.",
        HelpName = "on|off",
        Arity = ArgumentArity.ZeroOrOne,
    };

    // Details: A node [rejects new work](docs/operations/node.md#set-a-memory-limit) once its workflows use about a third of this limit.
    private readonly Option<string> _memory = new("--memory")
    {
        Description = "Memory limit of each node, such as 512m or 4g.",
        HelpName = "SIZE",
        DefaultValueFactory = static _ => ComposeMemory.Default,
    };

    // Details: By default, the service is named after the directory or the image.
    private readonly Option<string[]> _workers = new("--worker")
    {
        Description = "Adds a worker service, from a directory with a Dockerfile or from an image. Repeatable.",
        HelpName = "[NAME=]DIR|IMAGE",
    };

    private readonly Option<string?> _workerProfile = new("--worker-profile")
    {
        Description = "Starts the workers only if this Compose profile is enabled.",
        HelpName = "NAME",
    };

    // Details: If `SWIM_IMAGE` is set when Compose runs, it takes precedence.
    private readonly Option<string> _image = new("--image")
    {
        Description = "Image of the nodes.",
        HelpName = "IMAGE",
        DefaultValueFactory = static _ => ComposeOptions.ImageDefault,
    };

    private readonly Option<string?> _build = new("--build")
    {
        Description = "Builds the nodes' image from this clone of the Swim repository.",
        HelpName = "DIR",
    };

    private readonly Option<int?> _port = new("--port")
    {
        Description = "Published gRPC port of the first node; HTTP uses the next port. Each additional node adds 10.",
        HelpName = "PORT",
        DefaultValueFactory = static _ => ComposeOptions.PortDefault,
        CustomParser = static argument => WholeNumber.Read(argument),
    };

    private readonly Option<string> _publish = new("--publish")
    {
        Description = "Host address on which the ports are published. Any address other than loopback requires --tls.",
        HelpName = "IP",
        DefaultValueFactory = static _ => "127.0.0.1",
    };

    // Details: Compose doesn't interpolate the value.
    // Links: [environment variable](docs/reference/configuration.md#node-options)
    private readonly Option<string[]> _environment = new("--env")
    {
        Description = "Sets an environment variable on every node, such as SWIM_LOG_LEVEL=warning. Repeatable.",
        HelpName = "NAME=VALUE",
    };

    private Option[] Options => [_nodes, _zones, _tls, _memory, _workers, _workerProfile, _image, _build, _port, _publish, _environment];

    public Command Create()
    {
        var command = new Command("compose", "Prints a Docker Compose file for a cluster and its workers.");
        foreach (var option in Options) command.Add(option);
        command.SetAction((parsed, _) => runner.RunLocallyAsync(parsed, isJson =>
        {
            var commandLine = ReadCommandLine(parsed);
            var options = ReadOptions(parsed);
            var file = new ComposeFile(options).Write(commandLine);
            terminal.Out.WriteLine(isJson ? new JsonObject { ["yaml"] = file }.ToJsonString() : file);
            if (!isJson) WarnAboutUntaggedImages(options.Workers);
            return ExitCode.Ok;
        }));
        return command;
    }

    // Omits the global options, which don't affect the file.
    private string ReadCommandLine(ParseResult parsed)
    {
        List<string> words = ["swim", "compose"];
        foreach (var option in Options)
        {
            if (parsed.GetResult(option) is not OptionResult { Implicit: false, Tokens: var values }) continue;
            if (!values.All(static value => ComposeText.IsOneLine(value.Value)))
                throw new BadInputException($"{option.Name} must not contain line breaks or control characters.");
            words.AddRange(values.Select(value => $"{option.Name} {ComposeText.ShellWord(value.Value)}").DefaultIfEmpty(option.Name));
        }

        return string.Join(' ', words);
    }

    private ComposeOptions ReadOptions(ParseResult parsed)
    {
        var nodes = parsed.GetValue(_nodes) ?? ComposeOptions.NodesDefault;
        if (nodes is < 1 or > ComposeOptions.NodesMax) throw new BadInputException($"--nodes must be from 1 to {ComposeOptions.NodesMax}.");
        var hasTls = parsed.GetResult(_tls) is not null && ReadTls(parsed.GetValue(_tls) ?? "on");
        var workers = ComposeWorker.ReadAll(parsed.GetValue(_workers) ?? []);
        var environment = ReadEnvironment(parsed.GetValue(_environment) ?? []);
        return new ComposeOptions
        {
            Nodes = nodes,
            Zones = parsed.GetValue(_zones) is { } zones ? ReadZones(zones) : [],
            HasTls = hasTls,
            MemoryMib = ReadMemory(parsed.GetRequiredValue(_memory), environment),
            Image = ReadImage(parsed.GetRequiredValue(_image)),
            BuildContext = parsed.GetValue(_build) is { } directory ? BuildContext.Read("--build", directory) : null,
            Address = ReadAddress(parsed.GetRequiredValue(_publish), hasTls),
            Port = ReadPort(parsed.GetValue(_port) ?? ComposeOptions.PortDefault, nodes),
            Environment = environment,
            Workers = workers,
            WorkerProfile = parsed.GetValue(_workerProfile) is { } profile ? ReadProfile(profile, workers) : null,
        };
    }

    private static bool ReadTls(string text) =>
        SettingText.TryReadSwitch(text.Trim(), out var isOn)
            ? isOn
            : throw new BadInputException($"--tls '{text}' must be on or off.");

    // The node would silently use the lower of the two limits.
    private static int ReadMemory(string text, OrderedDictionary<string, string> environment)
    {
        var mib = ComposeMemory.ReadMib(text);
        return int.TryParse(environment.GetValueOrDefault("SWIM_MEMORY_MIB"), CultureInfo.InvariantCulture, out var wanted) && wanted > mib
            ? throw new BadInputException($"--env SWIM_MEMORY_MIB={wanted} is above a node's memory limit of {text}. Use --memory instead.")
            : mib;
    }

    private static string[] ReadZones(string text)
    {
        var zones = text.Split(',', StringSplitOptions.TrimEntries);
        if (zones is [var only] && double.TryParse(only, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint,
            CultureInfo.InvariantCulture, out var count))
        {
            return count is >= 1 and <= LetteredZonesMax && double.IsInteger(count)
                ? [.. Enumerable.Range('a', (int)count).Select(static letter => $"{(char)letter}")]
                : throw new BadInputException($"--zones must be a number from 1 to {LetteredZonesMax}, or names such as east,west.");
        }

        if (zones.Any(static zone => Encoding.UTF8.GetByteCount(zone) is 0 or > NodeOptions.NameBytesMax))
            throw new BadInputException($"--zones '{text}': each name must have 1 to {NodeOptions.NameBytesMax} bytes.");
        return zones;
    }

    private static string ReadImage(string text) => ComposeText.IsImage(text) ? text : throw new BadInputException(
        $"--image '{text}' is not a valid image name, such as registry.example.org/swim:1. To build from a directory, use --build.");

    private static IPAddress ReadAddress(string text, bool hasTls)
    {
        // IPAddress also parses a port number, as a 32-bit address.
        if (!IPAddress.TryParse(text, out var address) || !(text.Contains(':', StringComparison.Ordinal) || address.ToString() == text))
            throw new BadInputException($"--publish '{text}' is not an IP address, such as 0.0.0.0. To change the ports, use --port.");
        return hasTls || IPAddress.IsLoopback(address) ? address : throw new BadInputException(
            $"--publish {text} requires --tls. Without TLS, anyone who can reach a node controls the cluster.");
    }

    private static int ReadPort(int port, int nodes)
    {
        var max = IPEndPoint.MaxPort - 1 - ((nodes - 1) * ComposeOptions.PortStep);
        return port >= 1 && port <= max
            ? port
            : throw new BadInputException($"--port must be from 1 to {max}, to leave room for the ports of every node.");
    }

    private static OrderedDictionary<string, string> ReadEnvironment(string[] pairs)
    {
        var variables = new OrderedDictionary<string, string>();
        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2) is not [[_, ..] name, var value] || !name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '_'))
                throw new BadInputException($"--env '{pair}' must be NAME=VALUE, with only letters, digits and '_' in the name.");
            if (ComposeFile.ReservedVariables.TryGetValue(name, out var option))
                throw new BadInputException($"--env can't set {name}. {(option is null ? "The file sets it." : $"Use {option} instead.")}");
            if (!variables.TryAdd(name, value)) throw new BadInputException($"--env sets {name} more than once. Set it once.");
        }

        return variables;
    }

    private static string ReadProfile(string name, IReadOnlyList<ComposeWorker> workers)
    {
        if (workers.Count == 0) throw new BadInputException("--worker-profile needs at least one --worker.");
        return ComposeText.IsName(name) ? name : throw new BadInputException(
            $"--worker-profile '{name}': use lowercase letters and digits, separated by '-' or '_'.");
    }

    // A misspelled directory is often a valid image name, which Compose would try to download from Docker Hub.
    private void WarnAboutUntaggedImages(IEnumerable<ComposeWorker> workers)
    {
        foreach (var worker in workers.Where(static worker => worker.IsImage && !worker.Source.Contains(':', StringComparison.Ordinal)))
            terminal.Error.WriteLine($"swim: there is no directory '{worker.Source}', so the worker uses the image {worker.Source}:latest");
    }
}
