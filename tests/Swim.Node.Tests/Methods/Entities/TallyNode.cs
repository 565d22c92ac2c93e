using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Node.Tests.Http;
using Swim.Node.Tests.Recovery;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

[CollectionDefinition(nameof(TallyNode))]
public sealed class TallyNodeShared : ICollectionFixture<TallyNode>;

/// <summary>A single node with a worker that hosts <see cref="Tally"/>.</summary>
public sealed class TallyNode : IAsyncLifetime
{
    private IHost _worker = null!;

    public LiveNode Node { get; } = new();

    public SwimClient Client => Node.Grpc;

    public string Server => $"127.0.0.1:{Node.Host.GrpcPort}";

    public async Task InitializeAsync()
    {
        await Node.InitializeAsync();
        _worker = await Tally.StartWorkerAsync(Server);
    }

    public async Task DisposeAsync()
    {
        await _worker.StopAsync();
        _worker.Dispose();
        await Node.DisposeAsync();
    }

    public Task<string[]> StartChainAsync(int runs) => Tally.StartChainAsync(Client, runs).WaitAsync(TimeSpan.FromMinutes(2));

    /// <summary>Returns the output of a command that must succeed.</summary>
    public async Task<string> PrintAsync(params string[] words)
    {
        var result = await SwimAsync(words);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Out.ReplaceLineEndings("\n");
    }

    internal Task<CommandResult> SwimAsync(params string[] words) =>
        CommandResult.OfSwimAsync([.. words, "-s", Server]).WaitAsync(TimeSpan.FromMinutes(2));
}
