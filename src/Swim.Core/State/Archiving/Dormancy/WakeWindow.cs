namespace Swim.Core.State;

/// <summary>Identifies the runs that can start under the same conditions.</summary>
/// <param name="Queue">A hash of the namespace, of what the next task needs, and of its priority.</param>
/// <param name="Key">See <see cref="IdleMark.KeyHash"/>.</param>
internal readonly record struct WakeLane(ulong Queue, uint Key);

/// <summary>
/// Divides a fixed amount of memory among the runs that have been woken and haven't started. A lane can take only a fraction of what is
/// still free, as a port can in a network switch with a shared buffer. So lanes that are blocked always leave room for others.
/// </summary>
/// <remarks>
/// Half of the memory is for the first run of each lane, and the other half for further runs. Neither a few long lanes nor a great many
/// short ones can therefore use it up. A queue without a woken run always has room for one.
/// </remarks>
internal sealed class WakeWindow(long bytes)
{
    // A lane's further runs, or a queue's first runs, may take up to the free memory divided by this.
    private const int FreeDivisor = 4;

    private readonly Dictionary<ulong, (long First, long Further)> _bytesByQueue = [];
    private readonly Dictionary<WakeLane, long> _furtherBytesByLane = [];
    private (long First, long Further) _free = (bytes / 2, bytes / 2);

    public bool HasRoom(WakeLane lane)
    {
        if (!_bytesByQueue.TryGetValue(lane.Queue, out var queue)) return true;
        return _furtherBytesByLane.TryGetValue(lane, out var further)
            ? further < _free.Further / FreeDivisor && queue.Further < _free.Further
            : queue.First < _free.First / FreeDivisor;
    }

    public void Add(WakeLane lane, long runBytes)
    {
        var queue = _bytesByQueue.GetValueOrDefault(lane.Queue);
        if (_furtherBytesByLane.TryAdd(lane, 0))
        {
            queue.First += runBytes;
            _free.First -= runBytes;
        }
        else
        {
            _furtherBytesByLane[lane] += runBytes;
            queue.Further += runBytes;
            _free.Further -= runBytes;
        }

        _bytesByQueue[lane.Queue] = queue;
    }
}
