using System.Text;
using System.Text.Json;
using Swim.Client.Security;

namespace Swim.Client;

/// <summary>Specifies the node addresses, credentials, timeouts and retry behavior of a <see cref="SwimClient"/>.</summary>
/// <remarks>A client copies its options when it is created, so later changes have no effect. See docs/guide/client.md.</remarks>
public sealed record SwimClientOptions
{
    /// <summary>The number of passes for a call that doesn't wait for an outage to end. They take less than a second.</summary>
    internal const int FastRoundsMax = 4;

    private int? _roundsMax;

    /// <summary>Gets the maximum value for every duration in these options, which is one day.</summary>
    public static TimeSpan TimeMax { get; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Gets or sets the addresses of one or more nodes in the same cluster. By default, the client uses the addresses in its access token,
    /// if any, or <c>127.0.0.1:7400</c>.
    /// </summary>
    /// <remarks>
    /// The client tries the nodes in order, and then prefers the node that responded last. <c>AddSwimNode</c> sets this property to the
    /// application's own node, followed by its seeds.
    /// </remarks>
    public IReadOnlyList<ServerAddress> Servers { get; set; } = DefaultServers;

    // Links: [access token](docs/operations/tls-and-tokens.md#tokens)
    /// <summary>Gets or sets the access token, which you create with <c>swim token user</c>.</summary>
    /// <remarks>
    /// <para>
    /// With a token, the client connects only over TLS, and only to the cluster that signed the token. See
    /// docs/operations/tls-and-tokens.md.
    /// </para>
    /// <para>
    /// The client uses the first of these that is set: <see cref="TokenProvider"/>, this property, <see cref="TokenFile"/>, the
    /// <c>SWIM_TOKEN</c> environment variable, and the file named by <c>SWIM_TOKEN_FILE</c>. The default is <see langword="null"/>. An
    /// empty string makes the client ignore both environment variables.
    /// </para>
    /// </remarks>
    public string? Token { get; set; }

    /// <summary>Gets or sets the path of a file that contains the access token. The default is <see langword="null"/>.</summary>
    /// <remarks>
    /// The file is read for every call, so you can rotate the token without a restart. <see cref="TokenProvider"/> and <see cref="Token"/>
    /// take precedence.
    /// </remarks>
    public string? TokenFile { get; set; }

    /// <summary>Gets or sets a function that returns the access token. The default is <see langword="null"/>.</summary>
    /// <remarks>
    /// The function runs for every call, so it must return quickly. It takes precedence over <see cref="Token"/> and
    /// <see cref="TokenFile"/>.
    /// </remarks>
    public Func<string>? TokenProvider { get; set; }

    // Links: [serializing](docs/reference/serialization.md)
    /// <summary>Gets or sets the options for serializing workflow inputs and deserializing outputs.</summary>
    /// <remarks>
    /// <para>
    /// The default, <see langword="null"/>, uses <see cref="JsonSerializerDefaults.Web"/>, includes fields, writes enums as numbers, and
    /// reads enums as numbers or names. To use your handlers' options, call <see cref="SwimBuilder.ShareJsonWithClient"/>.
    /// </para>
    /// <para>
    /// A workflow's ID depends on its serialized input, so use the same options when you repeat a submission with an idempotency key. See
    /// docs/reference/serialization.md.
    /// </para>
    /// </remarks>
    public JsonSerializerOptions? Json { get; set; }

    /// <summary>Gets the clock that measures timeouts and retry delays.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Gets the default value of <see cref="Servers"/>.</summary>
    internal static IReadOnlyList<ServerAddress> DefaultServers { get; } = [new("127.0.0.1", ServerAddress.DefaultPort)];

    /// <summary>Gets the servers to call: those that the application has set, or else those in the token, or else the default.</summary>
    internal IReadOnlyList<ServerAddress> EffectiveServers =>
        ReferenceEquals(Servers, DefaultServers) && Credential.Of(this)?.Token.Servers is { Count: > 0 } tokenServers
            ? tokenServers
            : Servers;

    /// <summary>Gets or sets the total time limit for a call, including failover and retries. The default is 30 seconds.</summary>
    /// <remarks>
    /// The value must be greater than zero and at most one day. If a call asks the node to wait, that wait is added to the limit.
    /// </remarks>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets how long the client waits for one node to respond before trying again. The default is 5 seconds.</summary>
    /// <remarks>
    /// <para>
    /// With several nodes, the client fails over to the next node, and the timeout doubles with each pass through <see cref="Servers"/>.
    /// With one node, the client resends the request in case the response was lost, and the node still has the whole
    /// <see cref="CallTimeout"/> to respond.
    /// </para>
    /// <para>
    /// The value must be greater than zero and at most one day. If a call asks the node to wait, that wait is added to the timeout.
    /// </para>
    /// </remarks>
    public TimeSpan ServerTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets the maximum number of passes that a call makes through <see cref="Servers"/>, including the first. The minimum is 1.
    /// By default, a call keeps trying until <see cref="CallTimeout"/>, or makes 4 passes if the application has its own node.
    /// </summary>
    /// <remarks>
    /// The client retries when a node is unreachable, times out, returns the gRPC status <c>UNAVAILABLE</c>, or rejects the call with
    /// <c>BUSY</c>, <c>QUEUE_FULL</c> or <c>RATE_LIMITED</c>. Other errors are thrown immediately. With only one node, this value also
    /// limits how often an unanswered request is sent. The delay between passes doubles from 100 milliseconds to at most 2 seconds, unless
    /// a node asks for a longer one.
    /// </remarks>
    public int RoundsMax
    {
        get => _roundsMax ?? (FailsFast ? FastRoundsMax : int.MaxValue);
        set => _roundsMax = value;
    }

    /// <summary>
    /// Gets or sets how long the client keeps waiting for a workflow while the cluster is unavailable, from zero to one day. The default is
    /// 15 seconds.
    /// </summary>
    /// <remarks>
    /// This timeout applies to methods such as <see cref="SwimClient.WaitAsync"/>, <see cref="SwimClient.WatchAsync"/> and
    /// <see cref="WorkflowHandle.ResultAsync(CancellationToken)"/>. It doesn't limit how long the workflow can run. With zero, those
    /// methods throw after the first failed call.
    /// </remarks>
    public TimeSpan FollowPatience { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Gets or sets a value indicating whether <see cref="RoundsMax"/> is <see cref="FastRoundsMax"/> unless it is set.</summary>
    internal bool FailsFast { get; set; }

    /// <summary>Gets or sets the retry delay after the first failed pass through <see cref="Servers"/>. Only tests change it.</summary>
    internal TimeSpan BackoffMin { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets or sets the upper limit of the exponential backoff. Only tests change it.</summary>
    internal TimeSpan BackoffMax { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Validates the options, including the format of the access token.</summary>
    /// <returns>One message per error, or an empty sequence if the options are valid.</returns>
    public IEnumerable<string> Validate()
    {
        if (Servers is null || Servers.Count == 0) yield return $"{nameof(Servers)} is empty: name at least one node.";
        foreach (var server in Servers ?? [])
        {
            if (!server.IsValid)
                yield return $"{nameof(Servers)} has '{server}', which is not an address: give a host and a port from 1 to 65535.";
        }

        if (Credential.Of(this)?.Refresh() is { } error) yield return error;
        if (RoundsMax < 1) yield return $"{nameof(RoundsMax)} ({RoundsMax}) must be 1 or more.";
        foreach (var (name, value, canBeZero) in GetDurations())
        {
            if (value < TimeSpan.Zero || (value == TimeSpan.Zero && !canBeZero))
                yield return $"{name} ({value}) must {(canBeZero ? "not be negative" : "be more than zero")}.";
            if (value > TimeMax) yield return $"{name} ({value}) must be at most {TimeMax}.";
        }
    }

    // Replaces the record's generated output, because options get logged and the token must not be.
    private bool PrintMembers(StringBuilder builder)
    {
        var times = GetDurations().Select(static time => $"{time.Name} = {time.Value}");
        builder.AppendJoin(", ", [$"Servers = {string.Join(' ', Servers ?? [])}", $"RoundsMax = {RoundsMax}", .. times]);
        return true;
    }

    private (string Name, TimeSpan Value, bool CanBeZero)[] GetDurations() =>
    [
        (nameof(CallTimeout), CallTimeout, false),
        (nameof(ServerTimeout), ServerTimeout, false),
        (nameof(FollowPatience), FollowPatience, true),
    ];
}
