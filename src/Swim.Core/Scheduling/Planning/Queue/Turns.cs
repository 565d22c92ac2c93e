using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// Whose turn it is among fairness keys, by self-clocked fair queueing (Golestani 1994): each turn moves a key back by the inverse of its
/// weight. A key for which nothing waits is forgotten, so it saves up no turns.
/// </summary>
internal sealed class Turns
{
    private const long Stride = 1 << 20;
    private readonly Dictionary<(string Scope, Priority Priority), Round> _rounds = [];

    /// <summary>Something waits under that key and priority, until <see cref="Leave"/>. Only keys of one scope compete.</summary>
    public Share Join(string scope, Precedence precedence)
    {
        var name = (scope, precedence.Priority);
        if (!_rounds.TryGetValue(name, out var round)) _rounds[name] = round = new Round(name);
        if (!round.Shares.TryGetValue(precedence.Key, out var share))
            round.Shares[precedence.Key] = share = new Share(round, precedence.Key) { Turn = round.Clock + (Stride / precedence.Weight) };
        share.Users++;
        return share;
    }

    public void Leave(Share share)
    {
        if (--share.Users == 0) share.Round.Shares.Remove(share.Key);
        if (share.Round.Shares.Count == 0) _rounds.Remove(share.Round.Name);
    }

    /// <summary>The keys that compete.</summary>
    internal sealed class Round((string Scope, Priority Priority) name)
    {
        public (string Scope, Priority Priority) Name => name;
        public Dictionary<ulong, Share> Shares { get; } = [];
        public long Clock { get; set; }
    }

    /// <summary>One of them.</summary>
    internal sealed class Share(Round round, ulong key)
    {
        public Round Round => round;
        public ulong Key => key;
        public int Users { get; set; }

        /// <summary>The lowest is next. Only grows.</summary>
        public long Turn { get; set; }

        /// <summary>It has had a turn.</summary>
        public void Charge(int weight)
        {
            round.Clock = Math.Max(round.Clock, Turn);
            Turn = round.Clock + Stride / weight;
        }
    }
}
