using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Cluster.Tests;
using Swim.Core.Membership;
using Swim.Node;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Deployment;

/// <summary>One running application of <see cref="Instances"/>.</summary>
internal sealed class Instance(IHost host, KeptLines log)
{
    private readonly EmbeddedNode _embedded = host.Services.GetRequiredService<EmbeddedNode>();
    private Task? _stopped;

    public NodeHost Node => _embedded.Started!;

    public SwimClientOptions ClientOptions => host.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value;

    public SwimClient Client => host.Services.GetRequiredService<SwimClient>();

    public CancellationToken Stopping { get; } = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    public IEnumerable<MemberRecord> Members => Node.Parts.Members.Where(static member => member.State != MemberState.Left);

    public static Task UntilAsync(string what, Func<bool> condition) => TestCluster.UntilAsync(what, () => Task.FromResult(condition()));

    public static Task UntilTogetherAsync(params Instance[] all) => UntilAsync("they are one cluster", () => all.All(one =>
        one.Node.PlansAmong == all.Length && all.All(other => one.Members.Any(member =>
            member.Id == other.Node.Id && member.State == MemberState.Alive && member.Meta.GrpcPort == other.Node.GrpcPort))));

    public List<string> Lines(int id) => [.. log.All.Where(line => line.Event == id).Select(static line => line.Text)];

    /// <summary>Gives the whole description.</summary>
    public async Task<string> UntilHealthAsync(HealthStatus status, string text = "")
    {
        var health = default(HealthCheckResult);
        await TestCluster.UntilAsync($"the instance is {status} {text}", async () =>
        {
            health = await _embedded.CheckHealthAsync(new HealthCheckContext());
            return health.Status == status && $"{health.Description}".Contains(text, StringComparison.Ordinal);
        });
        return $"{health.Description}";
    }

    public async Task RunJobAsync()
    {
        var job = await Client.EnqueueAsync<Mailer>(m => m.Send(7));
        Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync()).State);
    }

    /// <summary>Gives the ID of a job that stays open.</summary>
    public async Task<string> StoreJobAsync() =>
        (await Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { Delay = TimeSpan.FromDays(1) })).Id;

    public Task StopAsync() => _stopped ??= StopOnceAsync();

    private async Task StopOnceAsync()
    {
        await host.StopAsync();
        // A node that has failed counts on the end of its process.
        if (_embedded.Started is { } node) await node.StopAsync();
        host.Dispose();
    }
}
