using System.Reflection;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Swim.Client;

namespace Swim.SingleSignOn.Tests;

/// <summary>A standalone node with TLS, an identity provider, and samples/single-sign-on with the groups of its appsettings.json.</summary>
public sealed class Deployment : IAsyncLifetime
{
    private static readonly string Command = typeof(Cli.CommandLine).Assembly.Location;

    private static readonly string Sample = Path.GetFullPath(Path.Combine(
        typeof(Deployment).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(static one => one.Key == "Sample").Value!,
        "SingleSignOn.dll"));

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swim-sso-");
    private readonly List<DotnetProcess> _processes = [];
    private readonly List<WebApplication> _providers = [];
    private string _token = "";

    /// <summary>The address on which the sample listens.</summary>
    public string Address { get; private set; } = "";

    /// <summary>A client that calls the node directly, with the sample's token.</summary>
    public SwimClient Client { get; private set; } = null!;

    private string Data => Path.Combine(_root.FullName, "node");

    public async Task InitializeAsync()
    {
        var environment = new Dictionary<string, string>
        {
            ["SWIM_KEYS"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["SWIM_ALLOW_UNSAFE_STORAGE"] = "true", // The temporary folder may be in memory.
        };
        var node = Start(
            Command, ["node", "--tls", "on", "--data", Data, "--grpc-port", "0", "--http-port", "0", "--udp-port", "0"], environment);
        var server = await node.WaitForAsync(@"(?m)^ready .*grpc=(\S+)");
        // Unlike the README's token, this one may enqueue, so that only the user's rights can be the cause of a rejection.
        _token = await Start(Command, ["token", "user", "dashboard", "--may", "operate mail:*", "--server", server], environment)
            .WaitForAsync(@"(?m)^(swimu_\S+)$");
        Client = new SwimClient(new SwimClientOptions { Token = _token });
        Address = await StartWithProviderAsync(hasLogout: true);
    }

    /// <summary>Starts a provider and an instance of the sample, and returns the instance's address.</summary>
    public async Task<string> StartWithProviderAsync(bool hasLogout)
    {
        var provider = await IdentityProvider.StartAsync(hasLogout);
        _providers.Add(provider);
        string[] settings =
        [
            $"Oidc:Authority={provider.Urls.Single()}", "Oidc:RequireHttpsMetadata=false",
            $"Oidc:ClientId={IdentityProvider.ClientId}", $"Oidc:ClientSecret={IdentityProvider.ClientSecret}",
        ];
        return await StartSample(_token, settings).WaitForAsync(@"Now listening on: (\S+)");
    }

    /// <summary>Returns the results that the node's audit trail has for a user's calls to a method.</summary>
    public List<string> AuditedResults(string user, string method)
    {
        using var file = new FileStream(Path.Combine(Data, "audit.jsonl"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file);
        return
        [
            .. reader.ReadToEnd().Split('\n').SkipLast(1).Select(static line => JsonNode.Parse(line)!)
                .Where(entry => (string?)entry["name"] == $"dashboard (for {user})" && (string?)entry["method"] == method)
                .Select(static entry => (string)entry["result"]!),
        ];
    }

    public async Task DisposeAsync()
    {
        Client?.Dispose();
        foreach (var process in _processes) process.Dispose();
        foreach (var provider in _providers) await provider.DisposeAsync();
        _root.Delete(recursive: true);
    }

    // ASP.NET Core stores the keys for its cookies in the home directory.
    internal DotnetProcess StartSample(string token, params string[] settings) => Start(
        Sample, ["urls=http://127.0.0.1:0", .. settings],
        new() { ["SWIM_TOKEN"] = token, ["SWIM_TOKEN_FILE"] = "", ["HOME"] = _root.FullName });

    private DotnetProcess Start(string assembly, string[] arguments, Dictionary<string, string> environment)
    {
        var process = new DotnetProcess(assembly, arguments, environment);
        _processes.Add(process);
        return process;
    }
}
