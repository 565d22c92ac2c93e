using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>A dormant run that is due soon. The other fields are those of its <see cref="WakeTicket"/>.</summary>
internal readonly record struct DueRun(ArchiveAddress Address, long WakeMs, WakeLane Lane, Priority Priority, int MemoryBytes);

/// <summary>
/// Keeps a bounded number of due runs, which are added earliest first. All queues get an equal share, and within a queue the longest lanes
/// are cut first. So a lane with a million runs hides no other lane.
/// </summary>
/// <param name="countMax">The number of runs to aim for. Up to twice as many are kept.</param>
internal sealed class DueRunSelection(int countMax)
{
    private const int ShareMin = 4;

    private readonly OrderedDictionary<ulong, QueueSelection> _queues = [];
    private int _count;
    private int _nextPosition;

    /// <summary>True if any run was left out.</summary>
    public bool IsPartial => _count < _nextPosition;

    private int Share => Math.Max(ShareMin, countMax / _queues.Count);

    public void Add(in DueRun run)
    {
        if (!_queues.TryGetValue(run.Lane.Queue, out var queue)) _queues[run.Lane.Queue] = queue = new QueueSelection();
        if (!queue.TryAdd(_nextPosition++, run, Share) || ++_count <= 2 * Math.Max(countMax, ShareMin * _queues.Count)) return;
        _count = _queues.Values.Sum(each => each.CutTo(Share));
    }

    /// <summary>Returns the runs by priority, and then in the order in which they were added.</summary>
    public List<DueRun> ToList() =>
    [
        .. _queues.Values.SelectMany(static queue => queue.Runs).OrderBy(static kept => (kept.Run.Priority, kept.Position))
            .Select(static kept => kept.Run),
    ];

    private sealed class QueueSelection
    {
        // The number of runs in `Runs` for each key. It never exceeds `_laneMax`, which only decreases, so a lane has no holes.
        private readonly Dictionary<uint, int> _countByKey = [];
        private int _laneMax = int.MaxValue;
        private bool _takesNewLanes = true;

        public List<(int Position, DueRun Run)> Runs { get; } = [];

        public bool TryAdd(int position, in DueRun run, int share)
        {
            var count = _countByKey.GetValueOrDefault(run.Lane.Key);
            if (count == 0) _takesNewLanes &= _countByKey.Count < share;
            if (count == 0 ? !_takesNewLanes : count >= _laneMax) return false;
            _countByKey[run.Lane.Key] = count + 1;
            Runs.Add((position, run));
            return true;
        }

        // Shortens the longest lanes, and then drops the latest lanes. Returns the number of runs that remain.
        public int CutTo(int share)
        {
            if (Runs.Count <= share) return Runs.Count;
            _laneMax = Math.Min(_laneMax, share);
            while (_laneMax > 1 && _countByKey.Values.Sum(count => Math.Min(count, _laneMax)) > share) _laneMax = _laneMax * 3 / 4;
            var all = Runs.ToList();
            Runs.Clear();
            _countByKey.Clear();
            var tookNewLanes = _takesNewLanes;
            _takesNewLanes = true;
            foreach (var (position, run) in all) TryAdd(position, run, share);
            _takesNewLanes &= tookNewLanes;
            return Runs.Count;
        }
    }
}
