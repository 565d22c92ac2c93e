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
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private volatile Dictionary<string, string> _names = [];
    private volatile bool _isUnknownAsked = true;

    /// <summary>Returns the node's name, or its abbreviated ID if the name isn't known yet.</summary>
    public string Of(string nodeId)
    {
        if (_names.TryGetValue(nodeId, out var name)) return name;
        _isUnknownAsked = true;
        return ShortId.OfNode(nodeId);
    }

    /// <summary>Returns true if the node's name is known.</summary>
    public bool Knows(string nodeId) => _names.ContainsKey(nodeId);

    /// <summary>Fetches the names from the cluster once.</summary>
    public async Task LearnAsync(CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience);
        try
        {
            var members = await client.MembersAsync(limit.Token).ConfigureAwait(false);
            _names = members.Members.GroupBy(static member => member.NodeId).ToDictionary(static group => group.Key, static group => group.First().Name);
        }
        catch (Exception fault) when (fault is SwimException or OperationCanceledException)
        {
            // The output falls back to node IDs.
        }
    }

    /// <summary>Fetches the names again whenever an unknown node was looked up, until the token is cancelled.</summary>
    public async Task KeepLearningAsync(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            if (_isUnknownAsked)
            {
                _isUnknownAsked = false;
                await LearnAsync(cancel).ConfigureAwait(false);
            }

            await Task.Delay(Pause, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
