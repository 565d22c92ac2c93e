using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class OutboxLimitTests(Databases databases)
{
    [Fact]
    public async Task Jobs_from_the_outbox_keep_to_the_limit_of_their_handler()
    {
        await using var cluster = Shops.Start(
            await databases.NewAsync(Databases.Sqlite), more: static swim => swim.AddTasks<Packing>().Services.AddSingleton<Overlaps>());
        var db = cluster.Db();

        foreach (var depot in new[] { 1, 1, 2 }) db.Enqueue<Packing>(p => p.Pack(depot));
        await db.SaveChangesAsync();

        Assert.Equal((3, 2), await Overlaps.OfAsync(cluster));
    }

    private sealed class Packing(Overlaps overlaps)
    {
        [SwimTask("depot:pack", Concurrency = 1, ConcurrencyBy = nameof(depot))]
        public Task Pack(int depot) => overlaps.HoldAsync();
    }
}
