using System.Collections.Concurrent;
using Swim.Client.Buffers;
using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Limits the memory of the large results that a worker has serialized and its node hasn't stored yet. A result's size is unknown until it
/// has been serialized, so it is estimated from the handler's earlier results. This class is thread-safe.
/// </summary>
internal sealed class LargeResultLimiter(long heapLimit, TimeProvider time)
{
    public const int BytesMax = 2 << 20;

    private const int LargeBytes = 64 << 10;

    // The serializer, the message and the node's parser each have copies, some of them in UTF-16.
    private const int Copies = 8;

    // Serializing a lazy sequence runs application code, which may itself wait for another result. So a result that is still being
    // serialized stops holding up others after this time.
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(3);

    // A timer can't wait for as long as an attempt without a timeout may.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(1);

    private readonly BufferQuota _quota = new(heapLimit / 16);

    // Admits one result at a time. The waits of many results end together if the node stalls, and serializing takes the most memory.
    private readonly BufferQuota _overdue = new(1);
    private readonly ConcurrentDictionary<string, long> _estimatesByTool = new(StringComparer.Ordinal);

    /// <summary>
    /// Waits until the quota has capacity to serialize a result. The handler has already run, so the result proceeds without capacity if
    /// the attempt is stopped, or is in danger of timing out.
    /// </summary>
    /// <returns>An object that the caller disposes after serializing, or null for a small result.</returns>
    public async ValueTask<IDisposable?> ReserveAsync(
        Assignment task, object result, BufferLease lease, TimeSpan timeLeft, CancellationToken stop)
    {
        var bytes = Math.Min(BytesMax, result is string text ? text.Length : _estimatesByTool.GetValueOrDefault(task.Tool, BytesMax));
        if (bytes < LargeBytes) return null;
        var estimate = await TryReserveAsync(_quota, Copies * bytes, timeLeft / 2, stop).ConfigureAwait(false);
        var overdue = estimate is null
            ? await TryReserveAsync(_overdue, 1, timeLeft / 4, CancellationToken.None).ConfigureAwait(false)
            : null;
        lease.Replace(estimate ??= _quota.Reserve(Copies * bytes));
        return new Turn(estimate, overdue, time);
    }

    /// <summary>Replaces the estimate with the actual size.</summary>
    public void OnSerialized(Assignment task, long bytes, BufferLease lease)
    {
        // The estimate decays slowly, because a handler may alternate between small and large results.
        _estimatesByTool[task.Tool] = Math.Max(bytes, _estimatesByTool.GetValueOrDefault(task.Tool) / 16 * 15);
        if (bytes < LargeBytes) lease.Release();
        else lease.Replace(_quota.Reserve(Copies * bytes));
    }

    private async ValueTask<BufferQuota.Reservation?> TryReserveAsync(BufferQuota quota, long bytes, TimeSpan wait, CancellationToken stop)
    {
        if (quota.TryReserve(bytes) is { } immediate) return immediate;
        using var timeout = new CancellationTokenSource(new TimeSpan(Math.Clamp(wait.Ticks, 0, WaitMax.Ticks)), time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            return await quota.ReserveAsync(bytes, waiting.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    // Holds the reservations that last only while a result is being serialized.
    private sealed class Turn : IDisposable
    {
        private readonly Action _release;
        private readonly ITimer _expiry;

        public Turn(BufferQuota.Reservation estimate, BufferQuota.Reservation? overdue, TimeProvider time)
        {
            _release = () =>
            {
                estimate.Dispose();
                overdue?.Dispose();
            };
            _expiry = time.CreateTimer(_ => _release(), null, TurnMax, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _expiry.Dispose();
            _release();
        }
    }
}
