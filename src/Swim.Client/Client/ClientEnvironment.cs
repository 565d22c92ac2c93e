using System.Text.Json;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client;

/// <summary>
/// Holds what a <c>SwimClient</c> knows about its application besides its options: the handlers, the enqueue hooks and any nodes in the
/// same process. It also supplies the time and random keys, so that a test cluster can make them deterministic.
/// </summary>
/// <param name="HandlerJson">The JSON options of the application's handlers, or null if it has no handlers.</param>
/// <param name="Nodes">The nodes in the same process, or null if there are none.</param>
internal sealed record ClientEnvironment(JsonSerializerOptions? HandlerJson, ILocalNodes? Nodes)
{
    public static ClientEnvironment None { get; } = new(null, null);

    /// <summary>Gets the application's registered handlers, or null for a client that was created without dependency injection.</summary>
    public HandlerLookup? Handlers { get; init; }

    /// <summary>Gets the hooks that add the application's headers and failure handler to its jobs.</summary>
    public EnqueueHooks Hooks { get; init; } = EnqueueHooks.None;

    /// <summary>Gets the schedule changes that wait for a node during startup, or null if changes never wait.</summary>
    public Jobs.EarlySchedules? EarlySchedules => Nodes?.EarlySchedules;

    /// <summary>Gets the application's outboxes, one for each type of database context.</summary>
    public IReadOnlyList<IAmbientOutbox> Outboxes { get; private init; } = [];

    /// <summary>Gets the clock by which the cluster measures delays.</summary>
    public TimeProvider Time => Nodes?.Time ?? TimeProvider.System;

    public SubmitLimits SubmitLimits => Nodes?.SubmitLimits ?? SubmitLimits.Default;

    public static ClientEnvironment Of(IServiceProvider services) =>
        new(services.GetService<HandlerTable>()?.Json, services.GetService<ILocalNodes>())
        {
            Handlers = HandlerLookup.Of(services),
            Outboxes = [.. services.GetServices<IAmbientOutbox>()],
            Hooks = services.GetService<EnqueueHooks>() ?? EnqueueHooks.None,
        };

    /// <summary>Returns the serializers of a client that has the <paramref name="configured"/> options, or none.</summary>
    public ClientJson CreateJson(JsonSerializerOptions? configured, ILogger log) =>
        new(configured, log) { LocalHandlerOptions = HandlerJson, ServesHandlers = Handlers?.ServedNames.Count > 0 };

    /// <summary>Returns a random string to use as an idempotency key, request ID or event ID.</summary>
    public string NewKey() => NewGuid().ToString("N");

    /// <inheritdoc cref="ILocalNodes.NewKeyIn"/>
    public string NewKeyIn(string @namespace) => Nodes?.NewKeyIn(@namespace) ?? NewKey();

    public Guid NewGuid() => Nodes?.NewGuid() ?? Guid.NewGuid();
}

/// <summary>
/// Gives a client access to the nodes in its own process: an application's embedded node, or the simulated nodes of a test cluster.
/// </summary>
internal interface ILocalNodes
{
    /// <summary>Gets the name of the nodes' cluster, which is known before they start.</summary>
    string Cluster { get; }

    /// <summary>Gets whether the nodes have started. Until then, reading the client's options may start a node or wait for one.</summary>
    bool HasStarted { get; }

    TimeProvider Time { get; }

    SubmitLimits SubmitLimits { get; }

    /// <summary>Gets the advice that replaces the usual one in the error message when no server responds, or null.</summary>
    string? UnreachableAdvice { get; }

    /// <summary>The schedule changes that wait for startup, or null if these nodes start on demand.</summary>
    Jobs.EarlySchedules? EarlySchedules => null;

    /// <summary>
    /// Returns an invoker that calls the server without a socket, until <paramref name="closed"/> is cancelled. Returns null if a client
    /// with these options must connect over the network.
    /// </summary>
    CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed);

    Guid NewGuid();

    /// <summary>Returns a random idempotency key. The key decides where a workflow is stored, so a node may prefer some.</summary>
    string NewKeyIn(string @namespace) => NewGuid().ToString("N");

    /// <summary>
    /// Registers a callback for when a member joins, leaves or changes. The callback must return immediately. Simulated nodes never call
    /// it.
    /// </summary>
    void OnMembersChanged(Action callback)
    {
    }
}

/// <summary>Identifies the nodes of a test cluster. They don't serve the cluster API, so they offer the member list directly.</summary>
internal interface ISimulatedNodes
{
    /// <summary>
    /// Returns the members as seen by the specified node or, if it is down, by the next node that is up. Returns null if no node is up.
    /// </summary>
    V1.GetMembersResponse? MembersAt(int node);
}
