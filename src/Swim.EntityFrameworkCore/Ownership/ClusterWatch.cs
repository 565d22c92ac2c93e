using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>
/// Caches an application's <c>ClusterView</c>. Relays refresh the view, and writers only read it, so enqueueing never waits for a node.
/// </summary>
internal sealed class ClusterWatch
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private volatile ClusterView _view;
    private long _askedAt;

    public ClusterWatch(IServiceProvider services)
    {
        var environment = services.GetService<IHostEnvironment>()?.EnvironmentName ?? Environments.Production;
        var scope = RowTag.ScopeOf(services.GetService<ILocalNodes>()?.Cluster, environment);
        _view = new ClusterView(environment, new RowTag(scope, RowKind.Waiting, RowTag.NoNode));
    }

    public ClusterView View => _view;

    /// <summary>Returns the view, and first refreshes it from the cluster if it is older than <c>ageMax</c>.</summary>
    public async Task<ClusterView> RenewAsync(SwimClient client, TimeSpan ageMax, CancellationToken cancel)
    {
        if (client.Surroundings.Nodes is ISimulatedNodes simulated)
            return _view = _view.After(simulated.MembersAt(client.Caller.CurrentServer));
        var time = client.Surroundings.Time;
        var age = time.GetElapsedTime(Volatile.Read(ref _askedAt));
        if (age < ageMax && (_view.IsCurrent || age < RetryPause)) return _view;
        var answer = await AskAsync(client.Caller, cancel).ConfigureAwait(false);
        Volatile.Write(ref _askedAt, time.GetTimestamp());
        return _view = _view.After(answer);
    }

    private static async Task<GetMembersResponse?> AskAsync(Caller caller, CancellationToken cancel)
    {
        try
        {
            var answer = await caller.CallAsync(
                static (to, call) => new Cluster.ClusterClient(to).GetMembersAsync(new(), call), TimeSpan.Zero, cancel, Patience)
                .ConfigureAwait(false);
            if (answer.Cluster.Length > 0) return answer;
            // Nodes before version 0.5 report their cluster's name only in their status.
            var status = await caller.CallAsync(
                static (to, call) => new Cluster.ClusterClient(to).GetStatusAsync(new(), call), TimeSpan.Zero, cancel, Patience)
                .ConfigureAwait(false);
            answer.Cluster = status.Cluster;
            answer.Joining = !status.Ready;
            return answer;
        }
        catch (SwimException)
        {
            // The failure isn't reported here. A submission will fail in the same way, and its row records the error.
            return null;
        }
    }
}
