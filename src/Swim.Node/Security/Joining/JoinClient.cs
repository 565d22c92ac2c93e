using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Security.Access;

namespace Swim.Node.Security.Joining;

/// <summary>
/// Fetches the cluster key from a member with a join token. The token is sent only after the member has proved, in the TLS handshake, that
/// it has that key.
/// </summary>
internal sealed class JoinClient(string tokenText)
{
    private readonly ClusterToken _token = ClusterToken.Read(tokenText)!;

    /// <summary>Tries each seed, and then each address in the token, once.</summary>
    /// <exception cref="IOException">A member rejected the token, or every address failed. The message lists the reasons.</exception>
    /// <exception cref="JoinUnansweredException">
    /// No member responded, but one may only be slow or not started yet, and the token is still valid.
    /// </exception>
    public async Task<(byte[] Key, ClusterContact Contact)> FetchAsync(IEnumerable<HostPort> seeds, CancellationToken cancel)
    {
        var reasons = new List<string>();
        var mayRespondLater = false;
        foreach (var member in seeds.Union(_token.Servers.Select(static server => new HostPort(server.Host, server.Port))))
        {
            try
            {
                return await FetchFromAsync(member, cancel).ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                cancel.ThrowIfCancellationRequested();
                reasons.Add($"{member}: {ReasonOf(failure).TrimEnd('.')}.");
                if (IsRejection(failure)) throw new IOException(TextOf(reasons));
                mayRespondLater |= IsTransient(failure);
            }
        }

        if (!mayRespondLater) throw new IOException(TextOf(reasons));
        if (DateTimeOffset.UtcNow < _token.Expires) throw new JoinUnansweredException(TextOf(reasons));
        throw new IOException($"{TextOf(reasons)} The token expired at {_token.Expires:u}: make another with 'swim token join'.");
    }

    private static string TextOf(List<string> reasons) =>
        $"--join failed. {string.Join(' ', reasons.DefaultIfEmpty("The token names no member: give --seeds."))}";

    // Every other member would reject the token for the same reason.
    private static bool IsRejection(RpcException failure) =>
        failure.StatusCode is StatusCode.Unauthenticated or StatusCode.FailedPrecondition or StatusCode.PermissionDenied;

    // A server that has another cluster's certificate, or doesn't have the join service, will fail the same way again.
    private static bool IsTransient(RpcException failure) => failure.StatusCode != StatusCode.Unimplemented
        && failure.Status.DebugException?.InnerException is not HandshakeException { HasCertificate: true };

    private static string ReasonOf(RpcException failure) => failure.StatusCode is StatusCode.DeadlineExceeded or StatusCode.Cancelled
        ? "no answer in time" : failure.Status.DebugException?.InnerException?.Message ?? failure.Status.Detail;

    private async Task<(byte[], ClusterContact)> FetchFromAsync(HostPort member, CancellationToken cancel)
    {
        var localAddress = "";
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync };
        using var channel = GrpcChannel.ForAddress($"http://{member}", new GrpcChannelOptions { HttpHandler = handler });
        var call = new CallOptions([new("authorization", $"Bearer {tokenText}")], DateTime.UtcNow + TlsConnector.Timeout, cancel);
        var response = await new V1.Join.JoinClient(channel).FetchKeyAsync(new(), call).ConfigureAwait(false);
        if (response.Key.Length != EncryptionKey.SecretBytes) throw new IOException($"--join failed. {member} did not answer with a key.");
        return (response.Key.ToByteArray(), new ClusterContact(
            response.Cluster, ClusterContact.JoinWithinLimit(response.Seeds.Prepend($"{member}")), localAddress));

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken timeout)
        {
            var connection = (NetworkStream)await TlsConnector.ConnectTcpAsync(context.DnsEndPoint, timeout).ConfigureAwait(false);
            localAddress = ApiCall.FormatAddress(((IPEndPoint)connection.Socket.LocalEndPoint!).Address);
            return await TlsConnector.For(_token).SecureAsync(connection, timeout).ConfigureAwait(false);
        }
    }
}
