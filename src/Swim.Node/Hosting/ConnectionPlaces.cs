using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Who may be connected to one port. A connection has to begin to speak, and takes no place from anybody until it does: of those that are silent the
/// oldest ends where a new one comes and there are too many.
/// </summary>
/// <param name="counters">Count who was turned away.</param>
/// <param name="firstBytes">So many bytes are the beginning of speech.</param>
internal sealed class ConnectionPlaces(Counters counters, int firstBytes)
{
    /// <summary>Connections that have not begun to speak.</summary>
    public const int SilentMax = 1_024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly LinkedList<ConnectionContext> _silent = [];
    private readonly PlaceShares _shares = new();

    /// <summary>True while nobody new is let in.</summary>
    public bool IsFull => _shares.IsFull;

    /// <summary>Serves a connection to its end, or ends it here.</summary>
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

    /// <summary>Keeps the place of a connection while it has a call.</summary>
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
            // It broke off.
        }

        return TryEndWait(place) && hasBegun;
    }

    // They stay to be read by the server.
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

    // False for one that had to make room.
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
