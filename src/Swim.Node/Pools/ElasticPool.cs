using Swim.Client.Handlers;
using Swim.Core.Scheduling;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Workers;

namespace Swim.Node.Pools;

/// <summary>
/// Runs the worker processes of one elastic pool from <c>--pools</c>. It starts and stops them as its <see cref="PoolScaler"/> decides from
/// the load.
/// </summary>
internal sealed class ElasticPool(PoolSettings pool, StateLoop state, HostPort node, PoolLog log, PoolMetrics metrics)
{
    private readonly string _prefix = $"{pool.Name}-{Random.Shared.GetHexString(6, lowercase: true)}";
    private readonly PoolScaler _scaler = new(pool);
    private readonly Dictionary<int, ChildProcess> _children = [];

    /// <summary>
    /// The environment variables that point a worker to its token and the root certificates. The pool's own variables take precedence.
    /// </summary>
    public required IReadOnlyDictionary<string, string> Credentials { get; init; }

    /// <summary>Runs until it is cancelled, and then stops all the pool's processes.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        metrics.AddPool(pool.Name);
        state.Connections.Supervise(_prefix);
        using var timer = new PeriodicTimer(PoolScaler.Period);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false)) await TickAsync(stopping).ConfigureAwait(false);
        }
        finally
        {
            await Task.WhenAll(_children.Keys.Select(StopAsync)).ConfigureAwait(false);
        }
    }

    private string IdOf(int number) => $"{_prefix}-{number}";

    // Workers must not inherit the tokens and keys that the node was started with.
    private static bool IsInherited(string variable)
    {
        // The host's configuration accepts all of these spellings.
        var name = variable.ToUpperInvariant().Replace(":", "__", StringComparison.Ordinal);
        if (name.Split('_', 2) is ["DOTNET" or "ASPNETCORE", var unprefixed]) name = unprefixed;
        return name is not ("SWIM_JOIN" or "SWIM__NODE__JOIN" or "SWIM_TOKEN" or "SWIM_TOKEN_FILE" or "SWIM_KEYS")
            && !$"{name}__".StartsWith("SWIM__NODE__KEYS__", StringComparison.Ordinal);
    }

    private async Task TickAsync(CancellationToken stopping)
    {
        foreach (var (number, child) in _children.Where(static entry => entry.Value.Exited.IsCompleted).ToList())
        {
            OnExit(number, await child.Exited.ConfigureAwait(false));
            await child.DisposeAsync().ConfigureAwait(false);
        }

        var ids = _children.Keys.ToDictionary(static number => number, IdOf);
        var inspection = state.InspectSchedulerAsync(scheduler =>
            new { scheduler.IsDraining, Loads = ids.ToDictionary(static id => id.Key, id => scheduler.LoadOf(id.Value)) });
        if (await inspection.WaitAsync(stopping).ConfigureAwait(false) is not { } status) return;
        foreach (var (number, action) in _scaler.Tick(number => status.Loads[number], !status.IsDraining)) Perform(number, action);
        metrics.Processes(pool.Name, _children.Count);
    }

    private void Perform(int number, ProcessAction action)
    {
        switch (action)
        {
            case ProcessAction.Start: Start(number); break;
            case ProcessAction.Retire: state.Connections.Post(new WorkerRetired(IdOf(number))); break;
            case ProcessAction.Terminate: _children[number].Terminate(); break;
            case ProcessAction.Kill: _children[number].Kill(); break;
        }
    }

    private void Start(int number)
    {
        var id = IdOf(number);
        var variables = new Dictionary<string, string>(pool.Program.Variables)
        {
            [PoolVariables.Id] = id,
            [PoolVariables.Node] = node.ToString(),
        };
        foreach (var (name, value) in Credentials) variables.TryAdd(name, value);
        try
        {
            var program = pool.Program with { Variables = variables };
            var child = _children[number] = new ChildProcess(program, IsInherited, line => log.Printed(id, line), keepsOutput: false);
            log.Started(id, child.Id);
        }
        catch (IOException exception)
        {
            OnExit(number, exception.Message);
        }
    }

    private void OnExit(int number, string exitDetails)
    {
        _children.Remove(number);
        var reason = _scaler.OnExit(number);
        metrics.Exited(pool.Name, reason);
        log.Exited(IdOf(number), reason, exitDetails);
        state.Connections.Post(new WorkerExited(IdOf(number)));
    }

    private async Task StopAsync(int number)
    {
        var child = _children[number];
        state.Connections.Post(new WorkerRetired(IdOf(number)));
        child.Terminate();
        await child.ExitsWithinAsync(PoolScaler.StopGrace).ConfigureAwait(false);
        await child.DisposeAsync().ConfigureAwait(false);
    }
}
