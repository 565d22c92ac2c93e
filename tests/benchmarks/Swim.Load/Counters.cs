#if HAS_ENTITIES
using System.Collections.Concurrent;
using System.Globalization;
using Swim.Client;
using Swim.Client.Workflows;

namespace Swim.Load;

/// <summary>Entities that add to a counter and return it. A work such as <c>entity/100</c> uses that many keys in turn.</summary>
internal sealed class Counters(WorkflowContext wf)
{
    private static readonly SwimRequest<int, int> Add = new("add");
    private static readonly ConcurrentDictionary<int, Tally> Tallies = new();

    public static async Task AddOneAsync(SwimClient client, string work, int number)
    {
        var key = number % int.Parse(work.Split('/')[1], CultureInfo.InvariantCulture);
        var tally = Tallies.GetOrAdd(key, static _ => new Tally());
        lock (tally)
        {
            tally.Entity ??= client.Entity($"counter-{Environment.ProcessId}-{key}", (Counters counters) => counters.RunAsync(0));
            tally.Sent++;
        }

        var count = await tally.Entity.AskAsync(Add, 1);

        // If no reply repeats or exceeds the number of requests, then n requests have returned exactly 1 to n.
        lock (tally)
        {
            if (count < 1 || count > tally.Sent || !tally.Replies.Add(count))
                throw new InvalidOperationException($"Counter {key} returned {count} after {tally.Sent} requests.");
        }
    }

    [SwimWorkflow("counter")]
    public async Task RunAsync(int count)
    {
        wf.On(Add, amount => count += amount);
        await wf.WaitUntilAsync(() => wf.IsLong);
        wf.ContinueAs((Counters counters) => counters.RunAsync(count));
    }

    private sealed class Tally
    {
        public SwimEntity? Entity { get; set; }

        public int Sent { get; set; }

        public HashSet<int> Replies { get; } = [];
    }
}
#endif
