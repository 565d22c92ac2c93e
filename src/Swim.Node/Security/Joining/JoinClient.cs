using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Swim.Node.Security.Access;
using Swim.Node.Transport.Sealing;

namespace Swim.Node.Security.Joining;

/// <summary>Fetches the cluster's key. The token is shown only to who has proved that it has the key already.</summary>
internal sealed class JoinClient(string text)
{
    private readonly ClusterToken _token = ClusterToken.Read(text)!;

    /// <summary>Asks the seeds, then the addresses in the token, each once.</summary>
    /// <exception cref="IOException">With the reason of each, or with the first refusal.</exception>
    public async Task<(byte[] Key, Contact Contact)> FetchAsync(IEnumerable<HostPort> seeds, CancellationToken cancel)
    {
        var reasons = new List<string>();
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
                if (failure.StatusCode is StatusCode.Unauthenticated or StatusCode.FailedPrecondition) break;
            }
        }

        throw new IOException($"--join failed. {string.Join(' ', reasons.DefaultIfEmpty("The token names no member: give --seeds."))}");
    }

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
