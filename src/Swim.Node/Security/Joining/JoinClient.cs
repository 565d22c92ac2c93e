using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Swim.Node.Sealing;
using Swim.Node.Security.Access;

namespace Swim.Node.Security.Joining;

/// <summary>Fetches the cluster's key. The token is shown only to who has proved that it has the key already.</summary>
internal sealed class JoinClient(string text)
{
    private readonly ClusterToken _token = ClusterToken.Read(text)!;

    /// <summary>Asks the seeds, then the addresses in the token, each once.</summary>
    /// <exception cref="IOException">With the reason of each, or with the first refusal.</exception>
    /// <exception cref="JoinUnansweredException">A member may only be slow or not started, and the token still holds.</exception>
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

    // Every member would say the same.
    private static bool IsRefusal(RpcException failure) =>
        failure.StatusCode is StatusCode.Unauthenticated or StatusCode.FailedPrecondition or StatusCode.PermissionDenied;

    // Whoever shows a certificate of another cluster, or lacks the service, will do so again.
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
