using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Tracks the outgoing push-pull calls (exchanges of member lists), so that there is at most one for each address and their total is
/// bounded. A call whose result the host never reports expires after the timeout. An address may resolve to many nodes, including this one,
/// so every response within the timeout is accepted.
/// </summary>
internal sealed class PushPullCallTable(TimeSpan timeout)
{
    private const int CallsMax = 32;

    private readonly SortedDictionary<string, PendingCall> _callsByAddress = new(StringComparer.Ordinal);

    private readonly record struct PendingCall(long StartedTicks, bool HasEnded, byte Version);

    /// <summary>Returns the protocol version of the latest call to <paramref name="address"/>.</summary>
    public byte VersionOf(string address) => _callsByAddress.TryGetValue(address, out var pending) ? pending.Version : default;

    /// <summary>
    /// Registers a call to <paramref name="address"/>. Returns false if one is in progress, or if there are too many calls.
    /// </summary>
    public bool TryStart(string address, Now now, byte version = PacketVersions.First)
    {
        RemoveWhere(pending => now.Since(pending.StartedTicks) >= timeout);
        if (_callsByAddress.TryGetValue(address, out var earlier) && !earlier.HasEnded) return false;
        if (_callsByAddress.Count >= CallsMax) RemoveWhere(pending => pending.HasEnded);
        if (_callsByAddress.Count >= CallsMax) return false;
        _callsByAddress[address] = new PendingCall(now.Ticks, HasEnded: false, version);
        return true;
    }

    /// <summary>Records a response or a failure, after which the next call may start. Returns false if no call was expected.</summary>
    public bool TryFinish(string address, Now now)
    {
        if (!_callsByAddress.TryGetValue(address, out var pending) || now.Since(pending.StartedTicks) >= timeout) return false;
        _callsByAddress[address] = pending with { HasEnded = true };
        return true;
    }

    private void RemoveWhere(Predicate<PendingCall> predicate)
    {
        foreach (var (address, _) in _callsByAddress.Where(entry => predicate(entry.Value)).ToList()) _callsByAddress.Remove(address);
    }
}
