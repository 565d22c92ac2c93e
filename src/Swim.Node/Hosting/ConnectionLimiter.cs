using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Connection middleware that limits the connections to one TCP port. A new connection doesn't count toward the limit until it has sent its
/// first bytes, so silent connections can't lock out real clients. A silent connection is closed after a timeout, or earlier if it is the
/// oldest of too many.
/// </summary>
/// <param name="counters">The counters for rejected and closed connections.</param>
/// <param name="firstBytes">The number of bytes that a client must send before its connection counts.</param>
internal sealed class ConnectionLimiter(Counters counters, int firstBytes)
{
    /// <summary>The maximum number of connections that haven't sent their first bytes.</summary>
    public const int SilentMax = 1_024;

    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly LinkedList<ConnectionContext> _silent = [];
    private readonly ConnectionQuota _quota = new();

    /// <summary>True while new connections are rejected.</summary>
    public bool IsFull => _quota.IsFull;

    /// <summary>Passes a connection to the next middleware, or closes it if it stays silent or there is no capacity.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (!await WaitForFirstBytesAsync(connection).ConfigureAwait(false)) return;
        using var permit = _quota.TryAcquire(connection);
        if (permit is null)
        {
            counters.Add("connections_refused");
            return;
        }

        connection.Features.Set(permit);
        await next(connection).ConfigureAwait(false);
    }

    /// <summary>Request middleware that marks a connection as busy during a call, so that the connection isn't closed as idle.</summary>
    public static async Task TrackCallAsync(HttpContext context, RequestDelegate next)
    {
        var permit = context.Features.Get<ConnectionQuota.ConnectionPermit>();
        permit?.BeginCall();
        try
        {
            await next(context).ConfigureAwait(false);
        }
        finally
        {
            permit?.EndCall();
        }
    }

    private async Task<bool> WaitForFirstBytesAsync(ConnectionContext connection)
    {
        var entry = AddSilent(connection);
        using var timeout = new CancellationTokenSource(FirstBytesTimeout);
        var hasSentData = false;
        try
        {
            hasSentData = await PeekFirstBytesAsync(connection, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            counters.Add("connections_silent");
        }
        catch (IOException)
        {
            // The client has disconnected.
        }

        return TryRemoveSilent(entry) && hasSentData;
    }

    // The bytes aren't consumed, so the server can still read them.
    private async Task<bool> PeekFirstBytesAsync(ConnectionContext connection, CancellationToken timeout)
    {
        var input = connection.Transport.Input;
        while (true)
        {
            var read = await input.ReadAsync(timeout).ConfigureAwait(false);
            var isEnough = read.Buffer.Length >= firstBytes || (read.IsCompleted && !read.Buffer.IsEmpty);
            input.AdvanceTo(read.Buffer.Start, isEnough ? read.Buffer.Start : read.Buffer.End);
            if (isEnough || read.IsCompleted || read.IsCanceled) return isEnough;
        }
    }

    private LinkedListNode<ConnectionContext> AddSilent(ConnectionContext connection)
    {
        lock (_lock)
        {
            if (_silent.Count >= SilentMax && _silent.First is { } oldest)
            {
                _silent.Remove(oldest);
                oldest.Value.Transport.Input.CancelPendingRead();
                counters.Add("connections_silent");
            }

            return _silent.AddLast(connection);
        }
    }

    // Returns false if the connection was evicted in favor of a newer one.
    private bool TryRemoveSilent(LinkedListNode<ConnectionContext> entry)
    {
        lock (_lock)
        {
            if (entry.List is null) return false;
            _silent.Remove(entry);
            return true;
        }
    }
}
