using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Hosting;

namespace Swim.Node.Startup;

/// <summary>The startup steps of a node with <see cref="NodeOptions.NoPorts"/>.</summary>
internal static class PortlessNode
{
    public const string Unreachable = "With Swim:Node:NoPorts, a client can call the node only while it runs, and only without a token.";

    /// <summary>Replaces Kestrel. The web host itself remains, because it provides the node's metrics and logging.</summary>
    public static void ReplaceServer(IServiceCollection services) => services.AddSingleton<IServer, ClosedServer>();

    /// <summary>Throws if the node has peers. A member that its peers can't reach would run their jobs a second time.</summary>
    /// <exception cref="IOException">The data directory belongs to a cluster with other members.</exception>
    public static void CheckIsAlone(NodeOptions options, IDisk disk)
    {
        if (NodeIdentity.KnowsOthers(disk))
            throw new IOException("--no-ports needs a cluster of one node. Start without it, and remove the other members first.");
        // Configured seeds fail validation, so these were saved when the node joined with a token.
        if (options.Seeds.Count > 0)
            throw new IOException("--no-ports can't be used by a node that joined its cluster with a token. Start without it.");
    }

    private sealed class ClosedServer : IServer
    {
        public ClosedServer() => Features.Set<IServerAddressesFeature>(new ServerAddressesFeature());

        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}
