using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Load;

/// <summary>Jobs that use one feature each. A work is named <c>FEATURE/SIZE</c>, and checks its result.</summary>
internal static class FeatureLoad
{
    private static readonly ConcurrentDictionary<int, OrderLine[]> Orders = new();

    /// <summary>Starts that work, or returns null if it is not one of these.</summary>
    public static Task? Start(SwimClient client, string work, int number) => work.Split('/') switch
    {
        ["json", var lines] => RoundTripAsync(Parse(lines)),
        ["result", var lines] => ExportAsync(client, Parse(lines)),
        ["argument", var lines] => ImportAsync(client, Parse(lines)),
        ["snoozes", var times] => PollAsync(client, number, Parse(times)),
        ["own-options"] => JobLoad.CallAsync(client, number, OptionsOf(number)),
        _ => null,
    };

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private static OrderLine[] OrderOf(int lines) =>
        Orders.GetOrAdd(lines, static count => [.. Enumerable.Range(0, count).Select(static at => new OrderLine(at, $"A-{at}", at / 20m))]);

    private static JobOptions OptionsOf(int number) =>
        new() { Timeout = TimeSpan.FromSeconds(60 + (number % 500_000)), Backoff = TimeSpan.FromMilliseconds(1 + (number % 60_000)) };

    private static void Expect(int expected, int actual)
    {
        if (actual != expected) throw new InvalidOperationException($"A job returned {actual} instead of {expected}.");
    }

    private static Task RoundTripAsync(int lines)
    {
        Expect(lines, JsonSerializer.Deserialize<OrderLine[]>(JsonSerializer.SerializeToUtf8Bytes(OrderOf(lines)))!.Length);
        return Task.CompletedTask;
    }

    private static async Task ExportAsync(SwimClient client, int lines)
    {
        var job = await client.EnqueueAsync((Handlers handlers) => handlers.Export(lines));
        Expect(lines, (await job.ResultAsync()).Length);
    }

    private static async Task ImportAsync(SwimClient client, int lines)
    {
        var order = OrderOf(lines);
        var job = await client.EnqueueAsync((Handlers handlers) => handlers.Import(order));
        Expect(lines, await job.ResultAsync());
    }

    private static async Task PollAsync(SwimClient client, int number, int times)
    {
        var job = await client.EnqueueAsync((Handlers handlers) => handlers.Poll(number, times, null!));
        Expect(times, await job.ResultAsync());
    }

    internal sealed record OrderLine(int Id, string Article, decimal Price);

#pragma warning disable CA1822 // An application's handlers are methods of a service.
    internal sealed class Handlers
    {
        private static readonly ConcurrentDictionary<int, int> Polls = new();

        [SwimTask("load:export")]
        public OrderLine[] Export(int lines) => OrderOf(lines);

        [SwimTask("load:import")]
        public int Import(OrderLine[] order) => order.Length;

        [SwimTask("load:poll")]
        public int Poll(int number, int times, TaskContext job)
        {
            var polls = Polls.AddOrUpdate(number, 1, static (_, before) => before + 1);
            if (polls < times) throw job.Snooze(TimeSpan.FromMilliseconds(1));
            Polls.TryRemove(number, out _);
            return polls;
        }
    }
#pragma warning restore CA1822
}
