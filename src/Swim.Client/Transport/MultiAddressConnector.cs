using System.Net;
using System.Net.Sockets;

namespace Swim.Client;

/// <summary>
/// Connects to a host name that may resolve to several IP addresses. Each address gets a share of the timeout, so that an unresponsive
/// address leaves time for the next. Both the client and the node use this class.
/// </summary>
internal static class MultiAddressConnector
{
    /// <summary>Connects to a host name or an IP address, and divides <paramref name="timeout"/> among its addresses.</summary>
    /// <exception cref="SocketException">No address accepted the connection. The exception is that of the last address.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint target, TimeSpan timeout, CancellationToken cancel)
    {
        var addresses = IPAddress.TryParse(target.Host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(target.Host, cancel).ConfigureAwait(false);
        if (addresses.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
        return await ConnectAsync(addresses, target.Port, timeout / addresses.Length, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Connects to the first address that accepts within <paramref name="timeoutPerAddress"/>. The last address is limited only by
    /// <paramref name="cancel"/>.
    /// </summary>
    /// <exception cref="SocketException">No address accepted the connection. The exception is that of the last address.</exception>
    public static async ValueTask<Stream> ConnectAsync(
        IReadOnlyList<IPAddress> addresses, int port, TimeSpan timeoutPerAddress, CancellationToken cancel)
    {
        foreach (var address in addresses.SkipLast(1))
        {
            using var addressTimeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            addressTimeout.CancelAfter(timeoutPerAddress);
            try
            {
                return await ConnectAsync(address, port, addressTimeout.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is SocketException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                // Try the next address.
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
