using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Transport;

/// <summary>
/// The UDP socket of the membership protocol, with a dedicated thread that receives packets. Sending never waits for DNS. A host name is
/// resolved in the background, and packets to it are dropped until its address is known.
/// </summary>
internal sealed class UdpPort : IDisposable
{
    /// <summary>No valid packet is longer. A longer one is truncated, and then rejected by the core.</summary>
    private const int PacketBytesMax = 2_048;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(30);

    // A name is resolved frequently for this long, because a DNS server may return the old address until its cache expires.
    private static readonly TimeSpan FastRefreshDuration = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan FastRefreshInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<(string Host, int Port), long> _fastRefreshSince = [];
    private readonly Socket _socket;
    private readonly Counters _counters;
    private readonly PeerMetrics _metrics;
    private readonly ConcurrentDictionary<(string Host, int Port), (SocketAddress? Address, long Ticks)> _addresses = new();
    private Thread? _thread;
    private volatile bool _isStopping;

    /// <summary>Creates the socket. Without a port, the socket stays unbound, and neither sends nor receives.</summary>
    public UdpPort(IPAddress bind, int? port, Counters counters, PeerMetrics metrics)
    {
        (_counters, _metrics) = (counters, metrics);
        _socket = new Socket(bind.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        HostPlatform.Current.ConfigureUdpSocket(_socket);
        // Accept IPv4 too, as the TCP ports do.
        if (bind.Equals(IPAddress.IPv6Any)) _socket.DualMode = true;
        if (port is null) return;
        _socket.Bind(new IPEndPoint(bind, port.Value));
        Port = ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public int Port { get; }

    /// <summary>Resolves a host name. Only tests replace it.</summary>
    public Func<string, AddressFamily, Task<IPAddress[]>> Lookup { get; init; } = static (host, family) =>
        Dns.GetHostAddressesAsync(host, family);

    /// <summary>Starts receiving. <paramref name="onPacket"/> is called for each packet, on the receiving thread.</summary>
    public void Start(Action<ReadOnlyMemory<byte>> onPacket)
    {
        if (Port == 0) return;
        _thread = new Thread(() => Receive(onPacket)) { IsBackground = true, Name = "swim-udp", Priority = ThreadPriority.AboveNormal };
        _thread.Start();
    }

    public void Send(string host, int port, ReadOnlyMemory<byte> packet)
    {
        if (Port == 0 || Resolve(host, port) is not { } address) return;
        try
        {
            _socket.SendTo(packet.Span, SocketFlags.None, address);
            _metrics.PacketSent(packet.Length);
        }
        catch (SocketException)
        {
            _counters.Add("udp_send_failures");
        }
        catch (ObjectDisposedException) when (_isStopping)
        {
            // The node is shutting down, so the packet is dropped.
        }
    }

    /// <summary>
    /// Reports that a host name may have a new address. The name is resolved again now, and frequently for a while. Call this on the
    /// sending thread.
    /// </summary>
    public void RefreshAddress(string host, int port)
    {
        if (IPAddress.TryParse(host, out _)) return;
        _fastRefreshSince[(host, port)] = HostClock.Now.Ticks;
        if (_addresses.ContainsKey((host, port))) Resolve(host, port);
    }

    /// <summary>Forgets all other destinations. A later packet to one of them resolves it again. Call this on the sending thread.</summary>
    public void RetainOnly(IReadOnlySet<(string Host, int Port)> destinations)
    {
        foreach (var (destination, _) in _addresses)
        {
            if (!destinations.Contains(destination)) _addresses.TryRemove(destination, out _);
        }

        foreach (var destination in _fastRefreshSince.Keys)
        {
            if (!destinations.Contains(destination)) _fastRefreshSince.Remove(destination);
        }
    }

    public void Dispose()
    {
        _isStopping = true;
        _socket.Dispose();
        _thread?.Join();
    }

    private void Receive(Action<ReadOnlyMemory<byte>> onPacket)
    {
        var buffer = new byte[PacketBytesMax];
        while (!_isStopping)
        {
            try
            {
                var length = _socket.Receive(buffer);
                _metrics.PacketReceived(length);
                onPacket(buffer.AsSpan(0, length).ToArray());
            }
            catch (SocketException)
            {
                // This is an ICMP error for an earlier send, or the socket has been closed.
                if (!_isStopping) _counters.Add("udp_receive_failures");
            }
            catch (OutOfMemoryException)
            {
                // The protocol tolerates a lost packet.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private SocketAddress? Resolve(string host, int port)
    {
        var now = HostClock.Now;
        if (_addresses.TryGetValue((host, port), out var cached) && (IPAddress.TryParse(host, out _) || IsFresh())) return cached.Address;
        if (IPAddress.TryParse(host, out var ip))
        {
            _addresses[(host, port)] = (AddressOf(ip, port), now.Ticks);
            return _addresses[(host, port)].Address;
        }

        _addresses[(host, port)] = (cached.Address, now.Ticks);
        _ = ResolveAsync(host, port);
        return cached.Address;

        bool IsFresh() => now.Since(cached.Ticks) < (cached.Address is null || IsFastRefresh() ? FastRefreshInterval : RefreshInterval);

        bool IsFastRefresh() => _fastRefreshSince.TryGetValue((host, port), out var since) && now.Since(since) < FastRefreshDuration;
    }

    private async Task ResolveAsync(string host, int port)
    {
        try
        {
            var resolved = await Lookup(host, IsDualStack ? AddressFamily.Unspecified : _socket.AddressFamily).ConfigureAwait(false);
            if (resolved.Length > 0) _addresses[(host, port)] = (AddressOf(resolved[0], port), HostClock.Now.Ticks);
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            _counters.Add("udp_resolve_failures");
        }
    }

    private bool IsDualStack => _socket is { AddressFamily: AddressFamily.InterNetworkV6, DualMode: true };

    private SocketAddress AddressOf(IPAddress ip, int port) => new IPEndPoint(IsDualStack ? ip.MapToIPv6() : ip, port).Serialize();
}
