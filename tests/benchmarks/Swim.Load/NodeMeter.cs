using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Swim.Load;

/// <summary>Collects the few metrics of this process's node that the cluster benchmark reads. The others stay disabled.</summary>
internal sealed class NodeMeter : IDisposable
{
    private static readonly string[] Names =
    [
        "swim_peer_frames_sent_total", "swim_disk_sync_seconds", "swim_members", "swim_ring_others", "swim_bootstrapping_buckets",
        "swim_handoff_buckets",
    ];

    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<(string Name, object? Label), StrongBox<long>> _series = new();

    public NodeMeter()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (Names.Contains(instrument.Name)) listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Record(instrument, value, tags));

        // The benchmark needs the number of syncs, not their durations.
        _listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Record(instrument, 1, tags));
        _listener.Start();
    }

    /// <summary>Returns a JSON object with the value of each series. A key is <c>NAME</c>, or <c>NAME/LABEL</c>.</summary>
    public string ToJson()
    {
        _listener.RecordObservableInstruments();
        return JsonSerializer.Serialize(_series.ToDictionary(
            static series => series.Key.Label is { } label ? $"{series.Key.Name}/{label}" : series.Key.Name,
            static series => Volatile.Read(ref series.Value.Value)));
    }

    public void Dispose() => _listener.Dispose();

    private void Record(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var total = _series.GetOrAdd((instrument.Name, tags.IsEmpty ? null : tags[0].Value), static _ => new StrongBox<long>());
        if (instrument.IsObservable) Volatile.Write(ref total.Value, value);
        else Interlocked.Add(ref total.Value, value);
    }
}
