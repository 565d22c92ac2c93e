using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Swim.Client.Security;

/// <summary>
/// Opens a TLS connection to a node, and validates the node's certificate by its root. It runs in an HTTP handler's <c>ConnectCallback</c>,
/// with an <c>http://</c> address, because the handler's own TLS support would fix the roots and the client certificate at its first use.
/// </summary>
/// <param name="Key">The fingerprint of the cluster key whose certificate is requested. A node has several during a key rotation.</param>
/// <param name="IsTrusted">Returns whether the root with a given pin (public key hash) is trusted. The host name isn't checked.</param>
/// <param name="Now">The current time by the caller's clock.</param>
internal sealed record TlsConnector(string Key, Func<string, bool> IsTrusted, DateTimeOffset Now)
{
    /// <summary>The time limit for connecting and the handshake together. On a busy machine, the first handshake takes seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TcpTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Gets the caller's own certificate if the caller is a node, or null.</summary>
    public SslStreamCertificateContext? ClientCertificate { get; init; }

    /// <summary>Creates a connector that trusts the cluster that signed the token.</summary>
    public static TlsConnector For(ClusterToken token) => new(token.Key, token.Pin.Equals, DateTimeOffset.UtcNow);

    /// <summary>Returns the TLS server name (SNI) that requests the certificate of a key.</summary>
    public static string ServerNameOf(string key) => $"{key}.swim.invalid";

    public static async Task<Stream> ConnectTcpAsync(DnsEndPoint target, CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(TcpTimeout);
        try
        {
            return await MultiAddressConnector.ConnectAsync(target, TcpTimeout, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    /// <summary>Returns true if the server presents any certificate. Nothing is sent except the handshake.</summary>
    public static async Task<bool> HasTlsAsync(DnsEndPoint target, CancellationToken cancel)
    {
        try
        {
            var connector = new TlsConnector("any", static _ => true, DateTimeOffset.UtcNow);
            using var stream = await connector.ConnectAsync(target, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HandshakeException failure)
        {
            return failure.HasCertificate;
        }
    }

    /// <exception cref="HandshakeException">The server was reached, but didn't prove that it is a node of the cluster.</exception>
    public async ValueTask<Stream> ConnectAsync(DnsEndPoint target, CancellationToken cancel) =>
        await SecureAsync(await ConnectTcpAsync(target, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>Performs the handshake on an open connection, and closes the connection if that fails.</summary>
    public async Task<SslStream> SecureAsync(Stream connection, CancellationToken cancel)
    {
        NodeCertificateCheck? check = null;
        var stream = new SslStream(connection);
        try
        {
            var options = CreateOptions((_, leaf, _, _) => (check = NodeCertificateCheck.Validate(leaf, IsTrusted, Now)).Error is null);
            await stream.AuthenticateAsClientAsync(options, cancel).ConfigureAwait(false);
            return stream;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or OperationCanceledException)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            cancel.ThrowIfCancellationRequested();
            throw new HandshakeException(check?.Error, failure);
        }
    }

    private SslClientAuthenticationOptions CreateOptions(RemoteCertificateValidationCallback validate) => new()
    {
        TargetHost = ServerNameOf(Key),
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificateContext = ClientCertificate,
        CertificateChainPolicy = NodeCertificateCheck.OfflinePolicy(),
        RemoteCertificateValidationCallback = validate,
        AllowTlsResume = false,
    };
}

/// <summary>
/// The exception that is thrown when a server doesn't prove that it is a node of the cluster. Its message is the end of a sentence.
/// </summary>
internal sealed class HandshakeException(string? certificateError, Exception inner) : IOException(
    certificateError is null ? "it does not answer by TLS: it runs without --tls, is starting or stopping, or that is not its gRPC port"
        : $"its certificate {certificateError}", inner)
{
    /// <summary>Gets whether the server presented a certificate, which shows that it uses TLS.</summary>
    public bool HasCertificate { get; } = certificateError is not null;
}
