using Swim.Cli.Output;
using Swim.Client;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Live;

/// <summary>
/// A cache that maps node IDs to names for display. Names are optional, so a failure to fetch them is ignored and the IDs are shown
/// instead.
/// </summary>
internal sealed class NodeNames(SwimClient client)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private volatile Dictionary<string, string> _namesById = [];
    private volatile bool _needsRefresh = true;

    /// <summary>Returns the node's name, or its abbreviated ID if the name isn't known yet.</summary>
    public string Of(string nodeId)
    {
        if (_namesById.TryGetValue(nodeId, out var name)) return name;
        _needsRefresh = true;
        return ShortId.OfNode(nodeId);
    }

    /// <summary>Returns true if the node's name is known.</summary>
    public bool Contains(string nodeId) => _namesById.ContainsKey(nodeId);

    /// <summary>Fetches the names from the cluster once.</summary>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            var members = await client.MembersAsync(timeout.Token).ConfigureAwait(false);
            _namesById = members.Members.GroupBy(static member => member.NodeId).ToDictionary(
                static group => group.Key, static group => group.First().Name);
        }
        catch (Exception exception) when (exception is SwimException or OperationCanceledException)
        {
            // The output falls back to node IDs.
        }
    }

    /// <summary>Fetches the names again whenever an unknown node was looked up, until the token is cancelled.</summary>
    public async Task RefreshContinuouslyAsync(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            if (_needsRefresh)
            {
                _needsRefresh = false;
                await RefreshAsync(cancel).ConfigureAwait(false);
            }

            await Task.Delay(RefreshInterval, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
