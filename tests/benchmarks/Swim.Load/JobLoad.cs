using System.Globalization;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Load;

/// <summary>Jobs as an application enqueues them: single ones whose result is awaited, and backlogs that stay.</summary>
internal static class JobLoad
{
    private const int Callers = 64;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(3);

    private static readonly JobOptions Retried = new() { Backoff = Day };

    /// <summary>Starts that work, or returns null if it is not one of these. A backlog is named <c>KIND/COUNT</c>.</summary>
    public static Task? Start(SwimClient client, string work, int number) => work switch
    {
        "call" => CallAsync(client, number, null),
        "keyed" => CallAsync(client, number, KeysOf(number)),
        "idempotent" => CallAsync(client, number, new() { Key = $"order-{Environment.ProcessId}-{number}" }),
        "critical" => CallAsync(client, number, new() { Priority = SwimPriority.Critical }),
        _ => StartBacklog(client, work.Split('/')) ?? FeatureLoad.Start(client, work, number),
    };

    public static async Task CallAsync(SwimClient client, int number, JobOptions? options)
    {
        var job = await client.EnqueueAsync((Handlers handlers) => handlers.Echo(number), options);
        if (await job.ResultAsync() != number) throw new InvalidOperationException($"Job {number} has a wrong result.");
    }

    private static Task? StartBacklog(SwimClient client, string[] work) => work switch
    {
        ["delayed", var count] => StoreAsync(count, at => client.EnqueueAsync<Handlers>(h => h.Echo(at), new() { At = Tomorrow(at) })),
        ["queued", var count] => StoreAsync(count, at => client.EnqueueAsync<Handlers>(h => h.HangAsync(at, CancellationToken.None))),
        ["retrying", var count] => StoreFailedAsync(client, count),
        ["due", var count, var unixMs] =>
            StoreAsync(count, at => client.EnqueueAsync<Handlers>(h => h.Echo(at), new() { At = TimeOf(unixMs) })),
        _ => null,
    };

    private static DateTimeOffset Tomorrow(int seconds) => TimeProvider.System.GetUtcNow().Add(Day).AddSeconds(seconds);

    private static DateTimeOffset TimeOf(string unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(unixMs, CultureInfo.InvariantCulture));

    private static JobOptions KeysOf(int number) => new()
    {
        Key = $"order-{number}",
        ConcurrencyKey = $"customer-{number}",
        Labels = new Dictionary<string, string> { ["order"] = $"{number}" },
        Headers = new Dictionary<string, string> { ["tenant"] = $"{number}" },
    };

    private static async Task StoreAsync(string count, Func<int, Task> enqueue)
    {
        var calls = new ParallelOptions { MaxDegreeOfParallelism = Callers };
        await Parallel.ForAsync(0, int.Parse(count, CultureInfo.InvariantCulture), calls, async (at, _) => await enqueue(at));
        await Task.Delay(SettlingTime);
    }

    // The last job ends when all before it in the queue have had their attempt.
    private static async Task StoreFailedAsync(SwimClient client, string count)
    {
        await StoreAsync(count, at => client.EnqueueAsync<Handlers>(h => h.Fail(at), Retried));
        await CallAsync(client, 0, null);
        await Task.Delay(SettlingTime);
    }

#pragma warning disable CA1822 // An application's handlers are methods of a service.
    internal sealed class Handlers
    {
        [SwimTask("load:echo")]
        public int Echo(int number) => number;

        [SwimTask("load:hang")]
        public async Task<int> HangAsync(int number, CancellationToken cancellation)
        {
            await Task.Delay(Timeout.Infinite, cancellation);
            return number;
        }

        [SwimTask("load:fail")]
        public void Fail(int number) => throw new IOException($"Order {number} was not accepted.");
    }
#pragma warning restore CA1822
}
