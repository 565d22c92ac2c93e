using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>All handlers of a program, by name.</summary>
internal sealed class HandlerTable(
    IEnumerable<HandlerClass> classes, IEnumerable<Handler> lambdas, IOptions<SwimWorkerOptions> options, IServiceScopeFactory scopes)
{
    private const int PoolsMax = 64;
    private const int HandlersMax = 1_000;

    private readonly ILookup<string, Handler> _byName = classes.Distinct().SelectMany(static one => one.Handlers()).Concat(lambdas)
        .SelectMany(static handler => handler.Settings.Names, static (handler, name) => (Name: name ?? "", Handler: handler))
        .ToLookup(static one => one.Name, static one => one.Handler);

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
        using var scope = scopes.CreateScope();
        var container = scope.ServiceProvider.GetService<IServiceProviderIsService>();
        var faults = options.Value.Validate().Concat(_byName.SelectMany(same => FaultsIn(same, container))).Distinct().ToList();
        if (Count > HandlersMax || Names.Where(WorkerTool.Is).DistinctBy(WorkerTool.PoolOf).Count() > PoolsMax)
            faults.Add($"A program can have {HandlersMax} handlers in {PoolsMax} pools.");
        foreach (var one in classes.Distinct())
        {
            if (await FaultInAsync(one).ConfigureAwait(false) is { } fault) faults.Add(fault);
        }

        if (faults.Count > 0) throw new InvalidOperationException(string.Join("\n- ", faults.Prepend("The task handlers cannot start:")));
    }

    private static V1.WorkerTask TaskOf(string name, SwimTaskAttribute task) => new()
    {
        Name = name.Split(':')[1],
        Attempts = task.Attempts,
        TimeoutMs = HandlerRules.MillisecondsOf(task.Timeout)!.Value,
        HeartbeatTimeoutMs = HandlerRules.MillisecondsOf(task.HeartbeatTimeout)!.Value,
    };

    private V1.WorkerPool PoolOf(IGrouping<string, string> names) =>
        new() { Name = names.Key, Slots = options.Value.Slots, Tasks = { names.Select(name => TaskOf(name, this[name].Settings)) } };

    private IEnumerable<string> FaultsIn(IGrouping<string, Handler> same, IServiceProviderIsService? container)
    {
        var faults = same.SelectMany(handler => HandlerRules.FaultsIn(handler, Json, type => container?.IsService(type) == true));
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
