using System.Threading.Channels;
using Swim.Core.Contract;

namespace Swim.Node.Observability;

/// <summary>
/// Records tracing spans off the state loop's thread. Recording runs the application's samplers, processors and exporters, which may throw
/// or block.
/// </summary>
internal sealed class SpanQueue(FaultLog faults) : IDisposable
{
    private const string Work = "Recording a span";
    private const int CountMax = 10_000;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);
    private static readonly InvalidOperationException Full = new("The exporter is too slow, so spans are dropped. Export them in batches.");

    private readonly Channel<SpanEnded> _spans = Channel.CreateBounded<SpanEnded>(CountMax);
    private Task? _recording;

    public void Add(SpanEnded span)
    {
        if (!NodeSpans.HasListeners) return;
        _recording ??= Task.Run(RecordAllAsync);
        if (!_spans.Writer.TryWrite(span)) faults.Report(Work, Full);
    }

    public void Dispose()
    {
        _spans.Writer.TryComplete();
        _recording?.Wait(FlushTimeout);
    }

    private async Task RecordAllAsync()
    {
        await foreach (var span in _spans.Reader.ReadAllAsync().ConfigureAwait(false)) faults.Try(Work, () => NodeSpans.Record(span));
    }
}
