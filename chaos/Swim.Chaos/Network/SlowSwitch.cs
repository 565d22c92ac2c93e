using System.Diagnostics;
using System.Globalization;

namespace Swim.Chaos;

/// <summary>
/// An Ethernet switch that holds each frame for a time of its own, so that frames overtake each other, and sends some twice. It does what
/// <c>tc netem</c> does, which many kernels lack.
/// </summary>
internal sealed class SlowSwitch(IReadOnlyList<Tap> ports, int seed, int delayMsMin, int delayMsMax, int duplicatePercent)
{
    private const int AddressBytes = 6, IdleMs = 100;

    private readonly object _gate = new();
    private readonly Random _random = new(seed);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Dictionary<string, int> _portOfAddress = [];
    private readonly PriorityQueue<Held, long> _held = new();
    private readonly long[,] _newestSent = new long[ports.Count, ports.Count];
    private long _received, _delayed, _reordered, _duplicated;

    /// <summary>Until <paramref name="end"/>; then tells what it did, in lines <c>NAME COUNT</c>.</summary>
    public string Run(CancellationToken end)
    {
        foreach (var port in Enumerable.Range(0, ports.Count)) new Thread(() => Listen(port, end)) { IsBackground = true }.Start();
        lock (_gate)
        {
            while (!end.IsCancellationRequested) Monitor.Wait(_gate, SendWhatIsDue());
            return string.Create(
                CultureInfo.InvariantCulture, $"frames_delayed {_delayed}\nframes_reordered {_reordered}\nframes_duplicated {_duplicated}");
        }
    }

    private void Listen(int port, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var frame = ports[port].Receive();
            if (frame.Length < 2 * AddressBytes) continue;
            lock (_gate)
            {
                Take(port, frame);
                Monitor.Pulse(_gate);
            }
        }
    }

    // A frame for an address that has sent nothing yet, as a broadcast is, goes to all other ports.
    private void Take(int from, byte[] frame)
    {
        _received++;
        _portOfAddress[Convert.ToHexString(frame, AddressBytes, AddressBytes)] = from;
        var isKnown = _portOfAddress.TryGetValue(Convert.ToHexString(frame, 0, AddressBytes), out var known);
        for (var to = 0; to < ports.Count; to++)
        {
            if (to == from || (isKnown && to != known)) continue;
            Hold(new Held(frame, from, to, _received, IsCopy: false));
            if (_random.Next(100) < duplicatePercent) Hold(new Held(frame, from, to, _received, IsCopy: true));
        }
    }

    private void Hold(Held frame) => _held.Enqueue(frame, _clock.ElapsedMilliseconds + _random.Next(delayMsMin, delayMsMax + 1));

    // Returns the milliseconds until the next frame is due.
    private int SendWhatIsDue()
    {
        while (_held.TryPeek(out var frame, out var due))
        {
            var wait = due - _clock.ElapsedMilliseconds;
            if (wait > 0) return (int)wait;
            _held.Dequeue();
            if (ports[frame.To].Send(frame.Bytes)) Count(frame);
        }

        return IdleMs;
    }

    private void Count(Held frame)
    {
        if (frame.IsCopy)
        {
            _duplicated++;
            return;
        }

        _delayed++;
        if (frame.Number < _newestSent[frame.From, frame.To]) _reordered++;
        else _newestSent[frame.From, frame.To] = frame.Number;
    }

    private sealed record Held(byte[] Bytes, int From, int To, long Number, bool IsCopy);
}
