using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>
/// Caches an application's <c>ClusterView</c>. Relays refresh the view, and writers only read it, so enqueueing never waits for a node.
/// </summary>
internal sealed class ClusterViewCache
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private volatile ClusterView _view;
    private long _lastRequestAt;

    public ClusterViewCache(IServiceProvider services)
    {
        var environment = services.GetService<IHostEnvironment>()?.EnvironmentName ?? Environments.Production;
        var scope = RowTag.ScopeOf(services.GetService<ILocalNodes>()?.Cluster, environment);
        _view = new ClusterView(environment, new RowTag(scope, RowKind.Waiting, RowTag.NoNode));
    }

    public ClusterView View => _view;

    /// <summary>Returns the view, and first refreshes it from the cluster if it is older than <c>ageMax</c>.</summary>
    public async Task<ClusterView> RefreshAsync(SwimClient client, TimeSpan ageMax, CancellationToken cancel)
    {
        if (client.Environment.Nodes is ISimulatedNodes simulated)
            return _view = _view.With(simulated.MembersAt(client.Caller.CurrentServer));
        var time = client.Environment.Time;
        var age = time.GetElapsedTime(Volatile.Read(ref _lastRequestAt));
        if (age < ageMax && (_view.IsCurrent || age < RetryDelay)) return _view;
        var response = await FetchMembersAsync(client.Caller, cancel).ConfigureAwait(false);
        Volatile.Write(ref _lastRequestAt, time.GetTimestamp());
        return _view = _view.With(response);
    }

    private static async Task<GetMembersResponse?> FetchMembersAsync(FailoverCaller caller, CancellationToken cancel)
    {
        try
        {
            return await caller.CallAsync(
                static (invoker, call) => new Cluster.ClusterClient(invoker).GetMembersAsync(new(), call), TimeSpan.Zero, cancel,
                RequestTimeout)
                .ConfigureAwait(false);
        }
        catch (SwimException)
        {
            // The failure isn't reported here. A submission will fail in the same way, and its row records the error.
            return null;
        }
    }
}
