using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Swim.Node.Sealing;
using Swim.Node.Security.Access;

namespace Swim.Node.Security.Joining;

/// <summary>
/// Fetches the cluster key from a member with a join token. The token is sent only after the member has proved, in the TLS handshake, that
/// it has that key.
/// </summary>
internal sealed class JoinClient(string text)
{
    private readonly ClusterToken _token = ClusterToken.Read(text)!;

    /// <summary>Tries each seed, and then each address in the token, once.</summary>
    /// <exception cref="IOException">A member rejected the token, or every address failed. The message lists the reasons.</exception>
    /// <exception cref="JoinUnansweredException">
    /// No member responded, but one may only be slow or not started yet, and the token is still valid.
    /// </exception>
    public async Task<(byte[] Key, Contact Contact)> FetchAsync(IEnumerable<HostPort> seeds, CancellationToken cancel)
    {
        var reasons = new List<string>();
        var mayAnswerLater = false;
        foreach (var member in seeds.Union(_token.Servers.Select(static server => new HostPort(server.Host, server.Port))))
        {
            try
            {
                return await AskAsync(member, cancel).ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                cancel.ThrowIfCancellationRequested();
                reasons.Add($"{member}: {ReasonOf(failure).TrimEnd('.')}.");
                if (IsRefusal(failure)) throw new IOException(TextOf(reasons));
                mayAnswerLater |= MayPass(failure);
            }
        }

        if (!mayAnswerLater) throw new IOException(TextOf(reasons));
        if (DateTimeOffset.UtcNow < _token.Expires) throw new JoinUnansweredException(TextOf(reasons));
        throw new IOException($"{TextOf(reasons)} The token expired at {_token.Expires:u}: make another with 'swim token join'.");
    }

    private static string TextOf(List<string> reasons) =>
        $"--join failed. {string.Join(' ', reasons.DefaultIfEmpty("The token names no member: give --seeds."))}";

    // Every other member would reject the token for the same reason.
    private static bool IsRefusal(RpcException failure) =>
        failure.StatusCode is StatusCode.Unauthenticated or StatusCode.FailedPrecondition or StatusCode.PermissionDenied;

    // A server that has another cluster's certificate, or doesn't have the join service, will fail the same way again.
    private static bool MayPass(RpcException failure) => failure.StatusCode != StatusCode.Unimplemented
        && failure.Status.DebugException?.InnerException is not HandshakeException { HasCertificate: true };

    private static string ReasonOf(RpcException failure) => failure.StatusCode is StatusCode.DeadlineExceeded or StatusCode.Cancelled
        ? "no answer in time" : failure.Status.DebugException?.InnerException?.Message ?? failure.Status.Detail;

    private async Task<(byte[], Contact)> AskAsync(HostPort member, CancellationToken cancel)
    {
        var own = "";
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync };
        using var channel = GrpcChannel.ForAddress($"http://{member}", new GrpcChannelOptions { HttpHandler = handler });
        var call = new CallOptions([new("authorization", $"Bearer {text}")], DateTime.UtcNow + TlsDial.Patience, cancel);
        var answer = await new V1.Join.JoinClient(channel).FetchKeyAsync(new(), call).ConfigureAwait(false);
        if (answer.Key.Length != EncryptionKey.SecretBytes) throw new IOException($"--join failed. {member} did not answer with a key.");
        return (answer.Key.ToByteArray(), new Contact(answer.Cluster, Contact.Fitting(answer.Seeds.Prepend($"{member}")), own));

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken late)
        {
            var connection = (NetworkStream)await TlsDial.ConnectTcpAsync(context.DnsEndPoint, late).ConfigureAwait(false);
            own = ApiCall.TextOf(((IPEndPoint)connection.Socket.LocalEndPoint!).Address);
            return await TlsDial.For(_token).SecureAsync(connection, late).ConfigureAwait(false);
        }
    }
}
