using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Platform;
using Swim.Node.Trust;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Transport;

/// <summary>
/// Makes the membership protocol's gRPC calls: push-pull, in which two nodes exchange their member lists, and the pings that are a fallback
/// for UDP. A push-pull goes to every address that a host name currently resolves to.
/// </summary>
internal sealed class PushPullClient(PeerChannels channels, Metadata identity, Action<string, RpcException> onFailed)
{
    /// <summary>The maximum number of addresses that are called for one host name.</summary>
    private const int AddressesMax = 16;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(3);

    private string? _otherClusterAddress;

    /// <inheritdoc cref="NodeTls.UntrustedPeer"/>
    public UntrustedPeer? UntrustedPeer => channels.Tls?.UntrustedPeer;

    /// <summary>An address that rejected its latest push-pull because it has another cluster name, or null if none is known.</summary>
    public string? OtherClusterAddress => Volatile.Read(ref _otherClusterAddress);

    /// <summary>
    /// Sends a push-pull, and returns the responses, which are empty if no node responded. If any nodes are <paramref name="expected"/>,
    /// all other nodes reject the call.
    /// </summary>
    public async Task<IReadOnlyList<ReadOnlyMemory<byte>>> CallAsync(
        string address, ReadOnlyMemory<byte> body, IEnumerable<NodeId> expected)
    {
        Metadata headers = [.. identity];
        if (string.Join(' ', expected) is { Length: > 0 } recipients) headers.Add(PeerStreams.RecipientHeader, recipients);
        var calls = (await ResolveAsync(address).ConfigureAwait(false)).Select(target => CallOneAsync(target, body, headers));
        var responses = await Task.WhenAll(calls).ConfigureAwait(false);
        return [.. responses.Where(static response => response is not null).Select(static response => response!.Value)];
    }

    /// <summary>Sends a ping, and returns the response, or null if there was none in time.</summary>
    public async Task<ReadOnlyMemory<byte>?> PingAsync(string address, ReadOnlyMemory<byte> body, TimeSpan deadline)
    {
        try
        {
            var request = new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) };
            return (await new Peer.PeerClient(channels.To(address)).PingAsync(request, identity,
                DateTime.UtcNow + deadline).ConfigureAwait(false)).Body.Memory;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns true if the machine at an address refuses a TCP connection, as it does after a process has exited. Any other failure proves
    /// nothing.
    /// </summary>
    public static async Task<bool> IsConnectionRefusedAsync(string address, TimeSpan deadline)
    {
        if (!HostPort.TryParse(address, 7400, out var target)) return false;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        HostPlatform.Current.ConfigureProbeSocket(socket);
        using var timeout = new CancellationTokenSource(deadline);
        try
        {
            await socket.ConnectAsync(target.Host, target.Port, timeout.Token).ConfigureAwait(false);
            return false;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode == SocketError.ConnectionRefused;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<ReadOnlyMemory<byte>?> CallOneAsync(string target, ReadOnlyMemory<byte> body, Metadata headers)
    {
        var isOtherCluster = false;
        try
        {
            var request = new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) };
            var client = new Peer.PeerClient(channels.To(target));
            var response = await client.PushPullAsync(request, headers, DateTime.UtcNow + Deadline).ConfigureAwait(false);
            return response.Body.Memory;
        }
        catch (RpcException failure)
        {
            isOtherCluster = failure.Status is { StatusCode: StatusCode.PermissionDenied, Detail: PeerStreams.OtherClusterMessage };
            onFailed(target, failure);
            return null;
        }
        finally
        {
            // The first such address is kept while it rejects this node, so that messages about it don't change with every call.
            var replaceable = OtherClusterAddress is { } kept && kept == target ? kept : null;
            Interlocked.CompareExchange(ref _otherClusterAddress, isOtherCluster ? target : null, replaceable);
        }
    }

    private static async Task<IReadOnlyList<string>> ResolveAsync(string address)
    {
        if (!HostPort.TryParse(address, 7400, out var target) || IPAddress.TryParse(target.Host, out _)) return [address];
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(target.Host).ConfigureAwait(false);
            return [.. addresses.Take(AddressesMax).Select(ip => new HostPort(ip.ToString(), target.Port).ToString())];
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
