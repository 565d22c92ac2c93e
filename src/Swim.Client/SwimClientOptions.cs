using System.Text;
using System.Text.Json;
using Swim.Client.Security;

namespace Swim.Client;

/// <summary>
/// Which nodes a <see cref="SwimClient"/> may ask, how long it waits for them, and how it tries again. A client copies its options when it
/// is made: changing them afterwards changes nothing.
/// </summary>
public sealed record SwimClientOptions
{
    /// <summary>The most that any of the times may be: one day.</summary>
    public static TimeSpan TimeMax { get; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Nodes of one cluster, in the order in which they are tried; the one that answered last is asked first from then on. Default: one on
    /// this machine.
    /// </summary>
    public IReadOnlyList<ServerAddress> Servers { get; set; } = ThisMachine;

    /// <summary>
    /// A token of <c>swim token user</c>. With one the client speaks only TLS, and only to the cluster that signed it; unless
    /// <see cref="Servers"/> is set, at the addresses in the token. Default: the variable <c>SWIM_TOKEN</c>, else the file that
    /// <c>SWIM_TOKEN_FILE</c> names. Empty for none.
    /// </summary>
    public string? Token { get; set; }

    /// <summary>A file with the token, if <see cref="Token"/> has none. It is read for each call, so it can be replaced.</summary>
    public string? TokenFile { get; set; }

    /// <summary>Gives the token for each call, and must be quick. It counts before the other two.</summary>
    public Func<string>? TokenProvider { get; set; }

    /// <summary>
    /// How inputs are written and outputs read, such as <see cref="SwimWorkerOptions.Json"/> of the handlers. Default null: the options of
    /// the web, with fields; enums are written as numbers, and also read by name. The input is a part of the ID of a workflow, so a
    /// submission that is repeated under an idempotency key needs the same options.
    /// </summary>
    public JsonSerializerOptions? Json { get; set; }

    /// <summary>If set, a server that has no TLS is called in clear text, without the token, and this is told.</summary>
    internal Action<ServerAddress>? OnClearText { get; init; }

    /// <summary>Measures the timeouts of calls and followers, and the pauses between their tries.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The default of <see cref="Servers"/>.</summary>
    internal static IReadOnlyList<ServerAddress> ThisMachine { get; } = [new("127.0.0.1", ServerAddress.DefaultPort)];

    /// <summary>The servers that were set, else those in the token.</summary>
    internal IReadOnlyList<ServerAddress> ServersInUse =>
        ReferenceEquals(Servers, ThisMachine) && Credential.Of(this)?.Token.Servers is { Count: > 0 } named ? named : Servers;

    /// <summary>How long one call may take over all servers, rounds and pauses, beside the wait it asks for. Default 30 s.</summary>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a server may stay silent, in addition to any wait that the call asks for. With several servers, the call then moves on to
    /// the next one, and this timeout doubles in each round. A single server is sent the request again in case its response was lost, and
    /// still has the whole <see cref="CallTimeout"/> to answer. Default 5 s.
    /// </summary>
    public TimeSpan ServerTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How often a call goes over the servers at most, first time included, while each is away, slow or answers UNAVAILABLE. Between rounds
    /// the call pauses. Other failures are never tried again. This also limits how often a request is sent to a single server that
    /// stays silent. Default 4.
    /// </summary>
    public int RoundsMax { get; set; } = 4;

    /// <summary>
    /// The pause after the first round; doubles with each further one, and half of it is random, so that clients which failed together do
    /// not come back together. A server that names a longer time is given that. Default 100 ms.
    /// </summary>
    public TimeSpan BackoffMin { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>What the doubling ends at. Default 2 s; at least <see cref="BackoffMin"/>.</summary>
    public TimeSpan BackoffMax { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long <see cref="SwimClient.WaitAsync"/>, <see cref="SwimClient.WatchAsync"/> and <see cref="WorkflowHandle.ResultAsync(CancellationToken)"/>
    /// go on asking while no server answers. Default 15 s; zero: not at all.
    /// </summary>
    public TimeSpan FollowPatience { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>All that is wrong; nothing when the options can be used.</summary>
    public IEnumerable<string> Validate()
    {
        if (Servers is null || Servers.Count == 0) yield return $"{nameof(Servers)} is empty: name at least one node.";
        foreach (var server in Servers ?? [])
        {
            if (!server.IsValid) yield return $"{nameof(Servers)} has '{server}', which is not an address: give a host and a port from 1 to 65535.";
        }

        if (Credential.Of(this)?.Refresh() is { } fault) yield return fault;
        if (RoundsMax < 1) yield return $"{nameof(RoundsMax)} ({RoundsMax}) must be 1 or more.";
        if (BackoffMax < BackoffMin) yield return $"{nameof(BackoffMax)} ({BackoffMax}) must not be less than {nameof(BackoffMin)} ({BackoffMin}).";
        foreach (var (name, value, canBeZero) in Times())
        {
            if (value < TimeSpan.Zero || (value == TimeSpan.Zero && !canBeZero)) yield return $"{name} ({value}) must {(canBeZero ? "not be negative" : "be more than zero")}.";
            if (value > TimeMax) yield return $"{name} ({value}) must be at most {TimeMax}.";
        }
    }

    // Options end up in logs; the token must not.
    private bool PrintMembers(StringBuilder builder)
    {
        var times = Times().Select(static time => $"{time.Name} = {time.Value}");
        builder.AppendJoin(", ", [$"Servers = {string.Join(' ', Servers ?? [])}", $"RoundsMax = {RoundsMax}", .. times]);
        return true;
    }

    private (string Name, TimeSpan Value, bool CanBeZero)[] Times() =>
    [
        (nameof(CallTimeout), CallTimeout, false),
        (nameof(ServerTimeout), ServerTimeout, false),
        (nameof(BackoffMin), BackoffMin, false),
        (nameof(BackoffMax), BackoffMax, false),
        (nameof(FollowPatience), FollowPatience, true),
    ];
}
