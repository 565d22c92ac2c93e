using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <content>
/// This part has the queue's data structures. A line has one lane for each combination of original priority and fairness key. A lane is
/// ordered by age, so only its first entry takes part in comparisons and aging.
/// </content>
internal sealed partial class FairQueue<TItem, TLine>
{
    /// <summary>One waiting item.</summary>
    internal sealed class Entry(TItem item, Lane lane, long sinceMs, long number)
    {
        public TItem Item => item;
        public Lane Lane => lane;
        public Line Line => lane.Line;
        public Precedence Precedence => lane.Precedence with { SinceMs = sinceMs };
        public (long SinceMs, long Number) Arrival => (sinceMs, number);
    }

    /// <summary>The items of a line that have the same priority and fairness key, and differ only in their arrival time.</summary>
    internal sealed class Lane(Line line)
    {
        private static readonly Comparer<Entry> ByArrival =
            Comparer<Entry>.Create(static (left, right) => left.Arrival.CompareTo(right.Arrival));

        public Line Line => line;
        public SortedSet<Entry> Entries { get; } = new(ByArrival);
        public Entry Head => Entries.Min!;

        /// <summary>The precedence of the item that entered last. Its weight applies to the whole lane.</summary>
        public Precedence Precedence { get; set; }

        /// <summary>The account of the lane's fairness key at its aged priority. It is null until the lane has its first entry.</summary>
        public FairShareClock.Share? Share { get; set; }

        /// <summary>The lane's sort key within its line.</summary>
        public QueueOrder Order { get; set; }

        public Bid Bid =>
            new(Head.Precedence with { Priority = Order.Priority }, Entries.Count) { AgedBy = Precedence.Priority - Order.Priority };
    }

    /// <summary>The items that wait for the same resource. A line that becomes empty is discarded, and never reused.</summary>
    internal sealed class Line(TLine key, string scope)
    {
        private static readonly Comparer<Lane> ByOrder = Comparer<Lane>.Create(static (left, right) => left.Order.CompareTo(right.Order));
        private readonly Dictionary<(Priority, ulong), Lane> _lanes = [];
        private readonly SortedSet<Lane> _sorted = new(ByOrder);

        public TLine Key => key;
        public string Scope => scope;
        public int Count { get; set; }

        /// <summary>The lanes, ordered by aged priority and approximately by the virtual time of their fairness keys.</summary>
        public IEnumerable<Lane> Lanes => _sorted;

        /// <summary>The line's lane if it has exactly one, and otherwise null.</summary>
        public Lane? OnlyLane => _sorted.Count == 1 ? _sorted.Min : null;

        public Lane First
        {
            get
            {
                // The lane's fairness key may have been served in other lanes, which advances its virtual time (`Turn`) and makes this
                // lane's position stale. That only moves a lane back, so it is enough to fix the front.
                while (_sorted.Min is { } lane && lane.Order.Turn != lane.Share!.Turn) Reposition(lane, lane.Share);
                return _sorted.Min!;
            }
        }

        /// <summary>
        /// Returns the first lane. Among lanes of the same aged priority, the lane with the favored fairness key comes first.
        /// </summary>
        public (QueueOrder Order, Lane Lane) FirstFavoring(ulong? favored)
        {
            var lane = First;
            var order = lane.Order;
            for (var priority = order.Priority; favored is not null && priority <= Priority.Background; priority++)
            {
                if (_lanes.TryGetValue((priority, favored.Value), out var favoredLane) && favoredLane.Order with { Turn = 0 } is var ahead
                    && ahead.CompareTo(order) < 0) (order, lane) = (ahead, favoredLane);
            }

            return (order, lane);
        }

        public Lane GetOrAddLane(Precedence precedence)
        {
            var name = (precedence.Priority, precedence.Key);
            if (!_lanes.TryGetValue(name, out var lane)) _lanes[name] = lane = new Lane(this);
            lane.Precedence = precedence;
            return lane;
        }

        public void Reposition(Lane lane, FairShareClock.Share share)
        {
            _sorted.Remove(lane);
            var (sinceMs, number) = lane.Head.Arrival;
            (lane.Share, lane.Order) = (share, new QueueOrder(share.KeyGroup.Name.Priority, share.Turn, sinceMs, number));
            _sorted.Add(lane);
        }

        public void RemoveLane(Lane lane)
        {
            _sorted.Remove(lane);
            _lanes.Remove((lane.Precedence.Priority, lane.Precedence.Key));
        }
    }
}
