namespace Swim.Node.Hosting.Discovery;

/// <summary>Which entries this node has itself seen renewed, and which it has seen unchanged for <paramref name="silence"/>.</summary>
internal sealed class Renewals(TimeSpan silence, TimeProvider clock)
{
    private Dictionary<string, Sighting> _seen = [];
    private long _readAt;

    public void OnRead(IEnumerable<ListedMember> list)
    {
        _readAt = clock.GetTimestamp();
        var before = _seen;
        _seen = [];
        foreach (var entry in list)
        {
            var last = before.GetValueOrDefault(entry.Node);
            _seen[entry.Node] = last?.Renewed == entry.Renewed ? last : new Sighting(entry.Renewed, _readAt, HasChanged: last is not null);
        }
    }

    /// <summary>While the database is down nobody can renew, so that time proves nothing.</summary>
    public void OnFailure() => _seen.Clear();

    public bool IsSilent(ListedMember entry) => clock.GetElapsedTime(_seen[entry.Node].Since, _readAt) >= silence;

    public bool IsRunning(ListedMember entry) => _seen[entry.Node].HasChanged && !IsSilent(entry);

    private sealed record Sighting(DateTimeOffset Renewed, long Since, bool HasChanged);
}
