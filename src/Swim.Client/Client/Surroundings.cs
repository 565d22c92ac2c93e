using System.Text.Json;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client;

/// <summary>What a client knows of its program, beside its options.</summary>
/// <param name="HandlerJson">The JSON options of the program's handlers; null if it has none.</param>
/// <param name="Nodes">The nodes in the same process; null for none.</param>
internal sealed record Surroundings(JsonSerializerOptions? HandlerJson, ILocalNodes? Nodes)
{
    public static Surroundings None { get; } = new(null, null);

    /// <summary>The handlers that the program has registered; null for a client without services.</summary>
    public HandlerLookup? Handlers { get; init; }

    /// <summary>Adds the program's headers and failure handler to its jobs.</summary>
    public EnqueueHooks Hooks { get; init; } = EnqueueHooks.None;

    /// <summary>The clock by which the cluster counts delays.</summary>
    public TimeProvider Time => Nodes?.Time ?? TimeProvider.System;

    public SubmitLimits SubmitLimits => Nodes?.SubmitLimits ?? SubmitLimits.Default;

    public static Surroundings Of(IServiceProvider services) =>
        new(services.GetService<HandlerTable>()?.Json, services.GetService<ILocalNodes>())
        {
            Handlers = HandlerLookup.Of(services),
            Hooks = services.GetService<EnqueueHooks>() ?? EnqueueHooks.None,
        };

    /// <summary>A key that nothing else has.</summary>
    public string NewKey() => NewGuid().ToString("N");

    /// <inheritdoc cref="ILocalNodes.NewKeyIn"/>
    public string NewKeyIn(string @namespace, bool isBatchedJob) => Nodes?.NewKeyIn(@namespace, isBatchedJob) ?? NewKey();

    public Guid NewGuid() => Nodes?.NewGuid() ?? Guid.NewGuid();
}

/// <summary>The node of an application, or the simulated nodes of a test.</summary>
internal interface ILocalNodes
{
    /// <summary>The name of their cluster, which is known before they start.</summary>
    string Cluster { get; }

    /// <summary>False while reading the options of the client may start a node, or wait for one.</summary>
    bool HasStarted { get; }

    TimeProvider Time { get; }

    SubmitLimits SubmitLimits { get; }

    /// <summary>What to say in place of the usual advice where no server answers; null for nothing.</summary>
    string? WhyNoneAnswers { get; }

    /// <summary>The schedule changes that wait for startup, or null if these nodes start on demand.</summary>
    Jobs.EarlySchedules? EarlySchedules => null;

    /// <summary>
    /// Calls that server without a socket, until the client is <paramref name="closed"/>. Null where a client with these options has to
    /// connect.
    /// </summary>
    CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed);

    Guid NewGuid();

    /// <summary>Returns a random idempotency key. The key decides where a workflow is stored, so a node may prefer some.</summary>
    string NewKeyIn(string @namespace, bool isBatchedJob) => NewGuid().ToString("N");

    /// <summary>Has that called whenever a member comes, goes or changes. It must return at once. Simulated nodes never call it.</summary>
    void OnMembersChanged(Action react)
    {
    }
}

/// <summary>The nodes of a test, which serve no calls about the cluster.</summary>
internal interface ISimulatedNodes
{
    /// <summary>The members as that node sees them, or else the next that is up. It is null while none is.</summary>
    V1.GetMembersResponse? MembersAt(int node);
}
