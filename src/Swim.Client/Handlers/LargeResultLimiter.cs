using System.Collections.Concurrent;
using Swim.Client.Buffers;
using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Limits the memory of the large results that a worker has serialized and its node hasn't stored yet. A result's size is unknown until it
/// has been serialized, so it is estimated from the handler's earlier results. This class is thread-safe.
/// </summary>
internal sealed class LargeResultLimiter(long heapLimit)
{
    public const int BytesMax = 2 << 20;

    private const int LargeBytes = 64 << 10;

    // The serializer, the message and the node's parser each have copies, some of them in UTF-16.
    private const int Copies = 8;

    // The wait is bounded, because serializing a lazy sequence runs application code, which may itself wait for another result.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly BufferQuota _quota = new(heapLimit / 16);
    private readonly ConcurrentDictionary<string, long> _estimatesByTool = new(StringComparer.Ordinal);

    /// <summary>
    /// Waits until the quota has capacity to serialize a result. The handler has already run, so the result proceeds even if the wait times
    /// out.
    /// </summary>
    public async ValueTask ReserveAsync(Assignment task, object result, BufferLease lease, TimeSpan timeLeft, CancellationToken stop)
    {
        var bytes = Math.Min(BytesMax, result is string text ? text.Length : _estimatesByTool.GetValueOrDefault(task.Tool, BytesMax));
        if (bytes < LargeBytes) return;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(new TimeSpan(Math.Clamp(timeLeft.Ticks / 4, 0, WaitMax.Ticks)));
        try
        {
            lease.Replace(await _quota.ReserveAsync(Copies * bytes, timeout.Token).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            lease.Replace(_quota.Reserve(Copies * bytes));
        }
    }

    /// <summary>Replaces the estimate with the actual size.</summary>
    public void OnSerialized(Assignment task, long bytes, BufferLease lease)
    {
        // The estimate decays slowly, because a handler may alternate between small and large results.
        _estimatesByTool[task.Tool] = Math.Max(bytes, _estimatesByTool.GetValueOrDefault(task.Tool) / 16 * 15);
        if (bytes < LargeBytes) lease.Release();
        else lease.Replace(_quota.Reserve(Copies * bytes));
    }
}
