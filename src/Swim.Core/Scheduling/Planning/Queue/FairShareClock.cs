using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides which fairness key is served next, by self-clocked fair queueing (Golestani 1994). Each key has a virtual time, and the key with
/// the lowest goes first. Serving a key advances its time by the inverse of its weight. A key with nothing waiting is removed, so it can't
/// save up service.
/// </summary>
internal sealed class FairShareClock
{
    // The virtual time that one item costs at weight 1.
    private const long Stride = 1 << 20;
    private readonly Dictionary<(string Scope, Priority Priority), KeyGroup> _groups = [];

    /// <summary>
    /// Registers that something waits with this key and priority, until <see cref="Leave"/> is called. Only keys with the same scope and
    /// priority compete.
    /// </summary>
    public Share Join(string scope, Precedence precedence)
    {
        var name = (scope, precedence.Priority);
        if (!_groups.TryGetValue(name, out var group)) _groups[name] = group = new KeyGroup(name);
        if (!group.Shares.TryGetValue(precedence.Key, out var share))
            group.Shares[precedence.Key] = share = new Share(group, precedence.Key) { Turn = group.Clock + (Stride / precedence.Weight) };
        share.ReferenceCount++;
        return share;
    }

    public void Leave(Share share)
    {
        if (Assertions.Enabled) Assertions.Check(share.ReferenceCount > 0, "a fairness key is not left more often than it was joined");
        if (--share.ReferenceCount == 0) share.KeyGroup.Shares.Remove(share.Key);
        if (share.KeyGroup.Shares.Count == 0) _groups.Remove(share.KeyGroup.Name);
    }

    /// <summary>The fairness keys that compete with each other, and their shared virtual clock.</summary>
    internal sealed class KeyGroup((string Scope, Priority Priority) name)
    {
        public (string Scope, Priority Priority) Name => name;
        public Dictionary<ulong, Share> Shares { get; } = [];
        public long Clock { get; set; }
    }

    /// <summary>The state of one fairness key in a group.</summary>
    internal sealed class Share(KeyGroup group, ulong key)
    {
        public KeyGroup KeyGroup => group;
        public ulong Key => key;
        public int ReferenceCount { get; set; }

        /// <summary>The key's virtual finish time, which only grows. The key with the lowest is served next.</summary>
        public long Turn { get; set; }

        /// <summary>Advances the key's virtual time after one of its items was served.</summary>
        public void Charge(int weight)
        {
            group.Clock = Math.Max(group.Clock, Turn);
            Turn = group.Clock + Stride / weight;
        }
    }
}
