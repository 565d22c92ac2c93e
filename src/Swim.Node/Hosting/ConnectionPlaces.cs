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
internal sealed class ConnectionPlaces(Counters counters, int firstBytes)
{
    /// <summary>The maximum number of connections that haven't sent their first bytes.</summary>
    public const int SilentMax = 1_024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly LinkedList<ConnectionContext> _silent = [];
    private readonly PlaceShares _shares = new();

    /// <summary>True while new connections are rejected.</summary>
    public bool IsFull => _shares.IsFull;

    /// <summary>Passes a connection to the next middleware, or closes it if it stays silent or there is no capacity.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (!await BeginsToSpeakAsync(connection).ConfigureAwait(false)) return;
        using var place = _shares.Take(connection);
        if (place is null)
        {
            counters.Add("connections_refused");
            return;
        }

        connection.Features.Set(place);
        await next(connection).ConfigureAwait(false);
    }

    /// <summary>Request middleware that marks a connection as busy during a call, so that the connection isn't closed as idle.</summary>
    public static async Task KeepPlaceAsync(HttpContext context, RequestDelegate next)
    {
        var place = context.Features.Get<PlaceShares.Place>();
        place?.BeginCall();
        try
        {
            await next(context).ConfigureAwait(false);
        }
        finally
        {
            place?.EndCall();
        }
    }

    private async Task<bool> BeginsToSpeakAsync(ConnectionContext connection)
    {
        var place = Wait(connection);
        using var late = new CancellationTokenSource(Patience);
        var hasBegun = false;
        try
        {
            hasBegun = await ReadsFirstBytesAsync(connection, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            counters.Add("connections_silent");
        }
        catch (IOException)
        {
            // The client has disconnected.
        }

        return TryEndWait(place) && hasBegun;
    }

    // The bytes aren't consumed, so the server can still read them.
    private async Task<bool> ReadsFirstBytesAsync(ConnectionContext connection, CancellationToken late)
    {
        var input = connection.Transport.Input;
        while (true)
        {
            var read = await input.ReadAsync(late).ConfigureAwait(false);
            var isEnough = read.Buffer.Length >= firstBytes || (read.IsCompleted && !read.Buffer.IsEmpty);
            input.AdvanceTo(read.Buffer.Start, isEnough ? read.Buffer.Start : read.Buffer.End);
            if (isEnough || read.IsCompleted || read.IsCanceled) return isEnough;
        }
    }

    private LinkedListNode<ConnectionContext> Wait(ConnectionContext connection)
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
    private bool TryEndWait(LinkedListNode<ConnectionContext> place)
    {
        lock (_lock)
        {
            if (place.List is null) return false;
            _silent.Remove(place);
            return true;
        }
    }
}
