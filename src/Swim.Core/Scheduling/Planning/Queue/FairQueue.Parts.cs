using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <content>A line has a lane for each given priority and fairness key. The oldest of a lane is its first.</content>
internal sealed partial class FairQueue<TItem, TLine>
{
    /// <summary>One thing that waits.</summary>
    internal sealed class Entry(TItem item, Lane lane, long sinceMs, long number)
    {
        public TItem Item => item;
        public Lane Lane => lane;
        public Line Line => lane.Line;
        public Precedence Precedence => lane.Precedence with { SinceMs = sinceMs };
        public (long SinceMs, long Number) Arrival => (sinceMs, number);
    }

    /// <summary>Those of a line that differ only in when they came.</summary>
    internal sealed class Lane(Line line)
    {
        private static readonly Comparer<Entry> ByArrival =
            Comparer<Entry>.Create(static (one, other) => one.Arrival.CompareTo(other.Arrival));

        public Line Line => line;
        public SortedSet<Entry> Entries { get; } = new(ByArrival);
        public Entry Head => Entries.Min!;

        /// <summary>That of the latest to enter: its weight counts.</summary>
        public Precedence Precedence { get; set; }

        public Turns.Share? Share { get; set; }

        /// <summary>By which it is sorted in its line.</summary>
        public QueueOrder Order { get; set; }

        public Bid Bid => new(Head.Precedence with { Priority = Order.Priority }, Entries.Count);
    }

    /// <summary>Those that wait for the same. One that became empty is not used again.</summary>
    internal sealed class Line(TLine key, string scope)
    {
        private static readonly Comparer<Lane> ByOrder = Comparer<Lane>.Create(static (one, other) => one.Order.CompareTo(other.Order));
        private readonly Dictionary<(Priority, ulong), Lane> _lanes = [];
        private readonly SortedSet<Lane> _sorted = new(ByOrder);

        public TLine Key => key;
        public string Scope => scope;
        public int Count { get; set; }

        /// <summary>By aged priority, and nearly by turn.</summary>
        public IEnumerable<Lane> Lanes => _sorted;

        /// <summary>Null where it has several.</summary>
        public Lane? OnlyLane => _sorted.Count == 1 ? _sorted.Min : null;

        public Lane First
        {
            get
            {
                // Its key may have had turns in other lanes. Those only move it back.
                while (_sorted.Min is { } lane && lane.Order.Turn != lane.Share!.Turn) Sort(lane, lane.Share);
                return _sorted.Min!;
            }
        }

        public (QueueOrder Order, Lane Lane) FirstFavouring(ulong? favoured)
        {
            var lane = First;
            var order = lane.Order;
            for (var given = order.Priority; favoured is not null && given <= Priority.Background; given++)
            {
                if (_lanes.TryGetValue((given, favoured.Value), out var own) && own.Order with { Turn = 0 } is var ahead
                    && ahead.CompareTo(order) < 0) (order, lane) = (ahead, own);
            }

            return (order, lane);
        }

        public Lane Open(Precedence precedence)
        {
            var name = (precedence.Priority, precedence.Key);
            if (!_lanes.TryGetValue(name, out var lane)) _lanes[name] = lane = new Lane(this);
            lane.Precedence = precedence;
            return lane;
        }

        public void Sort(Lane lane, Turns.Share share)
        {
            _sorted.Remove(lane);
            var (sinceMs, number) = lane.Head.Arrival;
            (lane.Share, lane.Order) = (share, new QueueOrder(share.Round.Name.Priority, share.Turn, sinceMs, number));
            _sorted.Add(lane);
        }

        public void Close(Lane lane)
        {
            _sorted.Remove(lane);
            _lanes.Remove((lane.Precedence.Priority, lane.Precedence.Key));
        }
    }
}
