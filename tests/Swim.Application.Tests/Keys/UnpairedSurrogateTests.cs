using Swim.Application.Tests.Outbox;
using Swim.Application.Tests.Workflows;
using Swim.Application.Tests.Workflows.Entities;
using Swim.Client.Workflows;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Keys;

/// <summary>UTF-8 can't represent half of a surrogate pair, so a key that contains one would collide with another key.</summary>
public sealed class UnpairedSurrogateTests
{
    [Theory]
    [InlineData("job", "job key"), InlineData("batch", "job key"), InlineData("outbox", "job key"), InlineData("cancel", "job key")]
    [InlineData("entity", "job key"), InlineData("concurrency", "concurrency key"), InlineData("signal", "event ID")]
    public async Task Half_of_a_pair_is_rejected(string usage, string kind)
    {
        await using var cluster = Clusters.Mailing(out _, swim => swim.AddWorkflows<Ledger>().Services.AddSingleton<Effects>()
            .AddOutbox<ShopDb>().AddDbContext<ShopDb>(static options => ShopDb.Connect(options, "Data Source=:memory:")));

        await UseKeyAsync(cluster, usage, "a\uD83D\uDE00\uFFFD");

        foreach (var key in new[] { "a\uD83D\uDE00\uD83D", "\uDE00b" })
            Assert.Contains(kind, (await Assert.ThrowsAsync<ArgumentException>(() => UseKeyAsync(cluster, usage, key))).Message);
    }

    private static async Task UseKeyAsync(SwimTestCluster cluster, string usage, string key)
    {
        var (client, options) = (cluster.Client, new JobOptions { Key = key });
        switch (usage)
        {
            case "job":
                await client.EnqueueAsync<Mailer>(m => m.Send(1), options);
                break;
            case "concurrency":
                await client.EnqueueAsync<Mailer>(m => m.Send(1), new JobOptions { ConcurrencyKey = key });
                break;
            case "batch":
                var batch = client.NewBatch();
                batch.Enqueue<Mailer>(m => m.Send(1), options);
                await batch.SubmitAsync();
                break;
            case "outbox":
                using (var scope = cluster.Services.CreateScope())
                    scope.ServiceProvider.GetRequiredService<ShopDb>().Enqueue<Mailer>(m => m.Send(1), options);
                break;
            case "cancel":
                await client.CancelByKeyAsync(key);
                break;
            case "entity":
                await client.Entity(key, (Ledger ledger) => ledger.RunAsync(new(), 5)).StartAsync();
                break;
            default:
                await Ledger.Of(client).SignalAsync(Ledger.Add, 1, key);
                break;
        }
    }
}
