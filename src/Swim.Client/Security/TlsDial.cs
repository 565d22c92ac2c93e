using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Swim.Client.Security;

/// <summary>
/// Opens a TLS connection to a node. An HTTP handler would fix roots and certificate at its first use; so this runs in its
/// <c>ConnectCallback</c>, and the address stays <c>http://</c>.
/// </summary>
/// <param name="Key">The fingerprint of the key whose certificate the node is asked for: while keys change it has several.</param>
/// <param name="IsTrusted">Judges the pin of a root. The name that was dialled does not count.</param>
/// <param name="Now">By the caller's clock.</param>
internal sealed record TlsDial(string Key, Func<string, bool> IsTrusted, DateTimeOffset Now)
{
    /// <summary>For connection and handshake together: on a busy machine a first handshake takes seconds.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TcpPatience = TimeSpan.FromSeconds(3);

    /// <summary>The caller's own certificate, if it is a node.</summary>
    public SslStreamCertificateContext? Own { get; init; }

    /// <summary>Trusts the cluster that signed the token.</summary>
    public static TlsDial For(ClusterToken token) => new(token.Key, token.Pin.Equals, DateTimeOffset.UtcNow);

    /// <summary>The server name that asks for the certificate of a key.</summary>
    public static string ServerNameOf(string key) => $"{key}.swim.invalid";

    public static async Task<Stream> ConnectTcpAsync(DnsEndPoint target, CancellationToken cancel)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        late.CancelAfter(TcpPatience);
        try
        {
            return await EachAddress.ConnectAsync(target, TcpPatience, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    /// <summary>True if the other end shows any certificate. Nothing is sent but the handshake.</summary>
    public static async Task<bool> HasTlsAsync(DnsEndPoint target, CancellationToken cancel)
    {
        try
        {
            var dial = new TlsDial("any", static _ => true, DateTimeOffset.UtcNow);
            using var stream = await dial.ConnectAsync(target, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HandshakeException failure)
        {
            return failure.HasCertificate;
        }
    }

    /// <exception cref="HandshakeException">The other end is reached, but does not prove itself.</exception>
    public async ValueTask<Stream> ConnectAsync(DnsEndPoint target, CancellationToken cancel) =>
        await SecureAsync(await ConnectTcpAsync(target, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>Takes over an open connection, and closes it on failure.</summary>
    public async Task<SslStream> SecureAsync(Stream connection, CancellationToken cancel)
    {
        NodeProof? proof = null;
        var stream = new SslStream(connection);
        try
        {
            var options = Options((_, leaf, _, _) => (proof = NodeProof.Of(leaf, IsTrusted, Now)).Fault is null);
            await stream.AuthenticateAsClientAsync(options, cancel).ConfigureAwait(false);
            return stream;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or OperationCanceledException)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            cancel.ThrowIfCancellationRequested();
            throw new HandshakeException(proof?.Fault, failure);
        }
    }

    private SslClientAuthenticationOptions Options(RemoteCertificateValidationCallback judge) => new()
    {
        TargetHost = ServerNameOf(Key),
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificateContext = Own,
        CertificateChainPolicy = NodeProof.OfflinePolicy(),
        RemoteCertificateValidationCallback = judge,
        AllowTlsResume = false,
    };
}

/// <summary>The other end did not prove that it is a node of the cluster. The message is the end of a sentence.</summary>
internal sealed class HandshakeException(string? certificateFault, Exception inner) : IOException(
    certificateFault is null ? "it does not answer by TLS: it runs without --tls, is starting or stopping, or that is not its gRPC port"
        : $"its certificate {certificateFault}", inner)
{
    /// <summary>True if it speaks TLS.</summary>
    public bool HasCertificate { get; } = certificateFault is not null;
}
