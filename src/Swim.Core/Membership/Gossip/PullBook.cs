using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Tracks the outgoing push-pull calls, so that there is at most one for each address and their total is bounded. A call whose result the
/// host never reports expires after the timeout. An address may resolve to many nodes, including this one, so every response within the
/// timeout is accepted.
/// </summary>
internal sealed class PullBook(TimeSpan timeout)
{
    private const int CallsMax = 32;

    private readonly SortedDictionary<string, Pull> _pulls = new(StringComparer.Ordinal);

    private readonly record struct Pull(long StartedTicks, bool HasEnded, byte Version);

    /// <summary>Returns the protocol version of the latest call to <paramref name="address"/>.</summary>
    public byte VersionOf(string address) => _pulls.TryGetValue(address, out var pull) ? pull.Version : default;

    /// <summary>
    /// Registers a call to <paramref name="address"/>. Returns false if one is in progress, or if there are too many calls.
    /// </summary>
    public bool TryBegin(string address, Now now, byte version = PacketVersions.First)
    {
        Forget(pull => now.Since(pull.StartedTicks) >= timeout);
        if (_pulls.TryGetValue(address, out var earlier) && !earlier.HasEnded) return false;
        if (_pulls.Count >= CallsMax) Forget(pull => pull.HasEnded);
        if (_pulls.Count >= CallsMax) return false;
        _pulls[address] = new Pull(now.Ticks, HasEnded: false, version);
        return true;
    }

    /// <summary>Records a response or a failure, after which the next call may start. Returns false if no call was expected.</summary>
    public bool TryEnd(string address, Now now)
    {
        if (!_pulls.TryGetValue(address, out var pull) || now.Since(pull.StartedTicks) >= timeout) return false;
        _pulls[address] = pull with { HasEnded = true };
        return true;
    }

    private void Forget(Predicate<Pull> isOver)
    {
        foreach (var (address, _) in _pulls.Where(entry => isOver(entry.Value)).ToList()) _pulls.Remove(address);
    }
}
