using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Node;

namespace Swim.Load;

/// <summary>
/// A web application that enqueues jobs in batches while it runs them. An input line <c>FIRST_ID COUNT BYTES</c> stores that many jobs.
/// The response is a JSON array with the IDs of the jobs that this process has run since its last response. A count of 0 only polls.
/// </summary>
internal static class BulkApplication
{
    private const int BatchSize = 1_000;
    private const int Slots = 100;

    private static readonly ConcurrentQueue<int> Sent = new();

    public static async Task RunAsync(string directory, string[] seeds)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort, node.Seeds) = (directory, 0, seeds))
            .AddTasks<Mail>().Configure(static worker => worker.Slots = Slots);
        await using var web = builder.Build();
        web.Urls.Add("http://127.0.0.1:0");
        await web.StartAsync();
        var client = web.Services.GetRequiredService<SwimClient>();
        Console.WriteLine($"ready {web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0]}");
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
        {
            var numbers = Array.ConvertAll(line.Split(' '), static word => int.Parse(word, CultureInfo.InvariantCulture));
            foreach (var ids in Enumerable.Range(numbers[0], numbers[1]).Chunk(BatchSize)) await StoreAsync(client, ids, numbers[2]);
            Console.WriteLine($"[{string.Join(',', TakeSent())}]");
        }

        await web.StopAsync();
    }

    private static async Task StoreAsync(SwimClient client, int[] ids, int bytes)
    {
        var batch = client.NewBatch();
        foreach (var id in ids)
        {
            var text = Random.Shared.GetHexString(bytes);
            batch.Enqueue<Mail>(mail => mail.SendAsync(id, text));
        }

        await batch.SubmitAsync();
    }

    private static IEnumerable<int> TakeSent()
    {
        while (Sent.TryDequeue(out var id)) yield return id;
    }

#pragma warning disable CA1822 // An application's handlers are methods of a service.
    internal sealed class Mail
    {
        [SwimTask("mail:send")]
        public Task SendAsync(int id, string text)
        {
            ArgumentNullException.ThrowIfNull(text);
            Sent.Enqueue(id);
            return Task.CompletedTask;
        }
    }
#pragma warning restore CA1822
}
