using System.Net;
using System.Net.Sockets;

namespace Swim.Client;

/// <summary>
/// Connects to a name that may stand for several addresses. Each gets its own share of the time, so that one which does not answer leaves some to the next.
/// A part of the client and of the node.
/// </summary>
internal static class EachAddress
{
    /// <summary>Connects within <paramref name="time"/> to a name or an address.</summary>
    /// <exception cref="SocketException">None of them took the connection: why the last one did not.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint target, TimeSpan time, CancellationToken cancel)
    {
        var addresses = IPAddress.TryParse(target.Host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(target.Host, cancel).ConfigureAwait(false);
        if (addresses.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
        return await ConnectAsync(addresses, target.Port, time / addresses.Length, cancel).ConfigureAwait(false);
    }

    /// <summary>Connects to the first address that takes it within <paramref name="share"/>; the last one has as long as <paramref name="cancel"/> leaves it.</summary>
    /// <exception cref="SocketException">Why the last one did not.</exception>
    public static async ValueTask<Stream> ConnectAsync(IReadOnlyList<IPAddress> addresses, int port, TimeSpan share, CancellationToken cancel)
    {
        foreach (var address in addresses.SkipLast(1))
        {
            using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            late.CancelAfter(share);
            try
            {
                return await ConnectAsync(address, port, late.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is SocketException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                // The next one may answer.
            }
        }

        return await ConnectAsync(addresses[^1], port, cancel).ConfigureAwait(false);
    }

    private static async Task<Stream> ConnectAsync(IPAddress address, int port, CancellationToken cancel)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(new IPEndPoint(address, port), cancel).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
