using System.Collections.Concurrent;
using System.Globalization;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;

namespace Swim.Load;

/// <summary>The same steps as a workflow method and as a typed flow. A work is named as in <c>method/sequential/5</c>.</summary>
internal sealed class Sequences(WorkflowContext wf)
{
    private static readonly Flow<int, int> Next = Flow.Step((Counter counter, int number) => counter.NextAsync(number));
    private static readonly Flow<int[], IReadOnlyList<int>> Parallel = Flow.Identity<int[]>().Map(Next);
    private static readonly ConcurrentDictionary<int, Flow<int, int>> Chains = new();

    public static async Task RunAsync(SwimClient client, string work, int number)
    {
        var words = work.Split('/');
        var steps = int.Parse(words[2], CultureInfo.InvariantCulture);
        var isParallel = words[1] == "parallel";
        var last = words[0] switch
        {
            "method" => await (await client.EnqueueAsync((Sequences s) => s.CountAsync(number, steps, isParallel))).ResultAsync(),
            _ when isParallel => (await client.RunAsync(Parallel, [.. Enumerable.Range(number, steps)]))[^1],
            _ => await client.RunAsync(Chains.GetOrAdd(steps, ChainOf), number),
        };
        if (last != number + steps) throw new InvalidOperationException($"{work} has counted from {number} to {last}.");
    }

    [SwimWorkflow("count")]
    public async Task<int> CountAsync(int number, int steps, bool isParallel)
    {
        if (isParallel) return (await Task.WhenAll(Enumerable.Range(number, steps).Select(NextAsync)))[^1];
        for (var step = 0; step < steps; step++) number = await NextAsync(number);
        return number;
    }

    private static Flow<int, int> ChainOf(int steps) => Enumerable.Repeat(Next, steps).Aggregate(static (chain, next) => chain.Then(next));

    private Task<int> NextAsync(int number) => wf.CallAsync((Counter counter) => counter.NextAsync(number));

    internal sealed class Counter
    {
        private readonly int _step = 1;

        [SwimTask("load:next")]
        public Task<int> NextAsync(int number) => Task.FromResult(number + _step);
    }
}
