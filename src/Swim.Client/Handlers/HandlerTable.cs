using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client.Values;
using Swim.Core.Workflows.Tools;

namespace Swim.Client.Handlers;

/// <summary>All handlers of a program, by name.</summary>
internal sealed class HandlerTable(
    IEnumerable<HandlerClass> classes, IEnumerable<Handler> lambdas, IOptions<SwimWorkerOptions> options, IServiceScopeFactory scopes)
{
    private const int PoolsMax = 64;
    private const int HandlersMax = 1_000;

    private readonly ILookup<string, Handler> _byName =
        classes.Distinct().SelectMany(static one => one.Handlers()).Concat(lambdas).ToLookup(static handler => handler.Settings.Name);

    public JsonSerializerOptions Json { get; } = ValueJson.Complete(options.Value.Json);

    public int Count => _byName.Count;

    public IEnumerable<string> Names => _byName.Select(static same => same.Key).Order(StringComparer.Ordinal);

    public Handler this[string name] => _byName[name].Single();

    /// <summary>What a node is told of them.</summary>
    public V1.WorkerHello Hello(string workerId, IEnumerable<string> tokens) => new()
    {
        WorkerId = workerId,
        Tokens = { tokens },
        Capabilities = { options.Value.Capabilities },
        Pools = { Names.GroupBy(WorkerTool.PoolOf).Select(PoolOf) },
    };

    /// <summary>Throws with all that is wrong.</summary>
    public async Task CheckAsync()
    {
        var faults = options.Value.Validate().Concat(_byName.SelectMany(FaultsIn)).ToList();
        if (Count > HandlersMax || Names.Where(WorkerTool.Is).DistinctBy(WorkerTool.PoolOf).Count() > PoolsMax)
            faults.Add($"A program can have {HandlersMax} handlers in {PoolsMax} pools.");
        foreach (var one in classes.Distinct())
        {
            if (await FaultInAsync(one).ConfigureAwait(false) is { } fault) faults.Add(fault);
        }

        if (faults.Count > 0) throw new InvalidOperationException(string.Join("\n- ", faults.Prepend("The task handlers cannot start:")));
    }

    private static V1.WorkerTask TaskOf(SwimTaskAttribute task) => new()
    {
        Name = task.Name.Split(':')[1],
        Attempts = task.Attempts,
        TimeoutMs = HandlerRules.MillisecondsOf(task.Timeout)!.Value,
        HeartbeatTimeoutMs = HandlerRules.MillisecondsOf(task.HeartbeatTimeout)!.Value,
    };

    private V1.WorkerPool PoolOf(IGrouping<string, string> names) =>
        new() { Name = names.Key, Slots = options.Value.Slots, Tasks = { names.Select(name => TaskOf(this[name].Settings)) } };

    private IEnumerable<string> FaultsIn(IGrouping<string, Handler> same)
    {
        var faults = same.SelectMany(handler => HandlerRules.FaultsIn(handler, Json));
        if (same.Count() == 1) return faults;
        return faults.Append($"{string.Join(" and ", same.Select(static handler => handler.Origin))} handle '{same.Key}': keep one.");
    }

    private async Task<string?> FaultInAsync(HandlerClass one)
    {
        if (!one.Handlers().Any()) return $"{one.Type.Name} has no method with [SwimTask].";
        if (one.Handlers().All(static handler => handler.Method.IsStatic)) return null;
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false)) scope.ServiceProvider.GetRequiredService(one.Type);
            return null;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // A constructor may throw anything.
            return $"{one.Type.Name} cannot be created: {fault.Message}";
        }
    }
}
