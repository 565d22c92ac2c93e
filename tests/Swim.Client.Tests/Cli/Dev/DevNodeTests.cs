using Xunit;

namespace Swim.Client.Tests.Cli.Dev;

/// <summary>Gives each test a real node of its own.</summary>
public abstract class DevNodeTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("swim-cli-").FullName;
    private DevProcess _dev = null!;

    /// <summary>The gRPC address of the node.</summary>
    protected string Server { get; private set; } = "";

    public async Task InitializeAsync()
    {
        _dev = DevProcess.Start(_directory, "--port", "0", "--nodes", "1");
        Server = (await _dev.UntilLineAsync("Ctrl-C")).Split('\n')[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)[2];
    }

    public async Task DisposeAsync()
    {
        await _dev.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }
}
