using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Security.Access;
using Swim.Node.Security.Joining;
using Swim.Node.Transport;
using Swim.Node.Trust;

namespace Swim.Node.Security;

/// <summary>
/// Composes the security components of a node with <c>--tls on</c> or <c>offer</c>: its certificates, access checks and rate
/// limits. A background loop renews the certificates and the node's own tokens, and keeps their files current.
/// </summary>
internal sealed class NodeSecurity(NodeOptions options, NodeId self, Counters counters, SecurityLog log) : IAsyncDisposable
{
    public static readonly TimeSpan JoinTokenLifetime = TimeSpan.FromHours(1);

    // The grants of the node's pool processes. The last two are for the workflows that handlers return. Withholding them would protect
    // nothing, because these processes run as the node's user.
    private const string PoolGrants = "serve=* http:private secret:*";
    private static readonly TimeSpan ApplicationTokenLifetime = TimeSpan.FromDays(7);
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly SecurityFiles _files = new(options.DataDirectory);
    private readonly Dictionary<string, string> _writtenTextByPath = [];
    private Task _maintenance = Task.CompletedTask;
    private MembershipLoop _membership = null!;
    private int _grpcPort;
    private volatile string _applicationToken = "", _workerToken = "";

    /// <summary>The node's certificates and TLS handshakes, which are ready before the ports open.</summary>
    public NodeTls Tls { get; } = new(options, self, ClusterKeys.Read(options)!, log);

    public CallLimits Limits { get; } = new(options.CallsPerSecond);

    public AccessGate Gate { get; private set; } = null!;

    public ClusterContact Contact => ClusterContact.Of(options, self, _membership.Members, _grpcPort);

    /// <summary>The token of the application that hosts this node. This node doesn't apply rate limits to it.</summary>
    public string ApplicationToken => _applicationToken;

    /// <summary>The parsed form of <see cref="ApplicationToken"/>.</summary>
    public ClusterToken ApplicationIdentity { get; private set; } = null!;

    public ulong ApplicationTokenId { get; } = ClusterToken.NewId();

    /// <summary>
    /// The environment variables that tell a pool's processes where to find their token. The token itself isn't put in the environment.
    /// </summary>
    public Dictionary<string, string> PoolVariables =>
        new() { [Credential.FileVariable] = _files.WorkerToken, ["SWIM_CA_FILE"] = _files.RootCertificates };

    public string NewJoinToken() =>
        Tls.Trust.Primary.Sign(Contact.NewToken(ClusterToken.JoinPrefix, options.Clock.GetUtcNow() + JoinTokenLifetime));

    /// <summary>Creates the access checks and starts the background loop. Call this before the first call is served.</summary>
    public void Start(
        StateLoop state, MembershipLoop membership, PeerChannels channels, CallRecorder recorder, int grpcPort, Action<Exception> onFatal)
    {
        (_membership, _grpcPort) = (membership, grpcPort);
        Gate = new AccessGate(options, counters, new CallerAuthenticator(options, state, membership, Tls), this, recorder);
        Tls.Renewed += channels.Renew;
        Tls.Renewed += SignTokens;
        SignTokens();
        _maintenance = MaintainAsync(onFatal);
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _maintenance.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Limits.Dispose();
        Tls.Discard();
    }

    // Without this loop, certificates would expire, and calls with revoked tokens would stay open.
    private async Task MaintainAsync(Action<Exception> onFatal)
    {
        try
        {
            while (await _timer.WaitForNextTickAsync().ConfigureAwait(false))
            {
                Tls.RenewIfDue();
                Gate.OnTick();
                WriteFiles();
            }
        }
        catch (Exception exception)
        {
            onFatal(exception);
        }
    }

    private void SignTokens()
    {
        var (trust, token) =
            (Tls.Trust, new ClusterToken(ClusterToken.UserPrefix, ApplicationTokenId, Tls.Trust.CreatedAt + ApplicationTokenLifetime));
        _applicationToken = trust.Primary.Sign(token with { Name = "application", Grants = "admin" });
        ApplicationIdentity = ClusterToken.Read(_applicationToken)!;
        _workerToken = trust.Primary.Sign(token with { Id = ClusterToken.NewId(), Name = "pools", Grants = PoolGrants });
        WriteFiles();
    }

    private void WriteFiles()
    {
        lock (_writtenTextByPath)
        {
            Write(_files.Contact, Contact.ToJson());
            Write(_files.RootCertificates, Authority.PemOf(Tls.Trust.Authorities));
            if (options.PoolsFile is not null) Write(_files.WorkerToken, _workerToken + "\n");
        }
    }

    // A full disk must not stop the node. The write is retried a second later.
    private void Write(string path, string text)
    {
        try
        {
            if (_writtenTextByPath.GetValueOrDefault(path) != text) PrivateFile.Replace(path, text);
            _writtenTextByPath[path] = text;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or Swim.Core.State.DiskException)
        {
            log.NotWritten(path, failure);
        }
    }
}
