using System.Diagnostics.Metrics;

namespace Swim.Node.Observability;

/// <summary>
/// Counts the connections to the node's TCP ports that ended with an error, such as bytes that aren't HTTP (<c>invalid_request_line</c>,
/// <c>invalid_handshake</c>), a sender that is too slow, or a reset. It listens to Kestrel's metrics, because Kestrel reports these errors
/// nowhere else.
/// </summary>
internal sealed class ConnectionErrorCounter : IDisposable
{
    /// <summary>The prefix of the counters' names, which is followed by Kestrel's name for the error.</summary>
    public const string Prefix = "connection_fault_";

    private const string Instrument = "kestrel.connection.duration";
    private const string ErrorTag = "error.type";

    private readonly MeterListener _listener = new();
    private readonly Counters _counters;

    /// <summary>
    /// Listens only to the server whose meters come from <paramref name="meters"/>, and ignores other servers in the process.
    /// </summary>
    public ConnectionErrorCounter(IMeterFactory meters, Counters counters)
    {
        _counters = counters;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == Instrument && ReferenceEquals(instrument.Meter.Scope, meters))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((_, _, tags, _) => OnConnectionClosed(tags));
        _listener.Start();
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private void OnConnectionClosed(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var (name, value) in tags)
        {
            if (name == ErrorTag && value is string errorType) _counters.Add(Prefix + errorType);
        }
    }
}
