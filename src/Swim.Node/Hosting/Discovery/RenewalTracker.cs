namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Tracks which entries of the discovery table are being renewed. An entry is silent once this node has seen it unchanged for
/// <paramref name="silence"/>. Only this node's clock is used, so the members' clocks don't need to agree.
/// </summary>
internal sealed class RenewalTracker(TimeSpan silence, TimeProvider clock)
{
    private Dictionary<string, Observation> _observationsByNode = [];
    private long _readAt;

    public void OnRead(IEnumerable<ListedMember> list)
    {
        _readAt = clock.GetTimestamp();
        var previous = _observationsByNode;
        _observationsByNode = [];
        foreach (var entry in list)
        {
            var last = previous.GetValueOrDefault(entry.Node);
            _observationsByNode[entry.Node] = last?.Renewed == entry.Renewed
                ? last
                : new Observation(entry.Renewed, _readAt, HasChanged: last is not null);
        }
    }

    /// <summary>Restarts all timers. No member can renew its entry while the database is down, so that time proves nothing.</summary>
    public void OnFailure() => _observationsByNode.Clear();

    public bool IsSilent(ListedMember entry) => clock.GetElapsedTime(_observationsByNode[entry.Node].Since, _readAt) >= silence;

    /// <summary>Returns true if this node has seen the entry change recently.</summary>
    public bool IsRunning(ListedMember entry) => _observationsByNode[entry.Node].HasChanged && !IsSilent(entry);

    private sealed record Observation(DateTimeOffset Renewed, long Since, bool HasChanged);
}
