using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Core.State;
using Swim.EntityFrameworkCore;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Hosting;

namespace Swim.Application.Tests.Outbox;

/// <summary>Several clusters use one database.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class RowOwnerTests(Databases databases) : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-owner-");

    public void Dispose() => _data.Delete(recursive: true);

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task Rows_of_another_cluster_block_nothing_are_reported_and_can_be_adopted(string kind)
    {
        var connection = await databases.NewAsync(kind);
        var tag = await LeaveRowsAsync(connection, 101);
        await using var staging = Shops.Start(connection, seed: 2, name: "staging");
        var db = staging.Db();

        await db.OrderAsync();
        await staging.AdvanceAsync(TimeSpan.FromMinutes(9));
        Assert.Null(await staging.ProblemAsync());
        await staging.AdvanceAsync(TimeSpan.FromMinutes(6));
        Assert.Single(db.Shipments);
        Assert.Contains($"db.AdoptOutboxAsync(\"{tag}\")", await staging.ProblemAsync());
        await Assert.ThrowsAsync<ArgumentException>(() => db.AdoptOutboxAsync("@%"));
        Assert.Equal(101, await db.AdoptOutboxAsync(tag));
        await staging.SettleAsync();

        Assert.Equal(102, await db.Shipments.CountAsync());
        Assert.Null(await staging.ProblemAsync());
        Assert.Equal([2060], staging.OutboxEvents());
    }

    [Theory]
    [InlineData(1, "Staging", 1, 1)]
    [InlineData(2, "production", 0, 1)]
    [InlineData(2, "Staging", 0, 0)]
    public async Task A_members_row_runs_at_once_and_a_strangers_later_in_the_same_environment(
        int seed, string environment, int atOnce, int later)
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await LeaveRowsAsync(connection, 1);

        await using var shop = Shops.Start(connection, seed, environment: environment);
        Assert.Equal(atOnce, await shop.Db().Shipments.CountAsync());
        await shop.AdvanceAsync(TimeSpan.FromMinutes(11));

        Assert.Equal(later, await shop.Db().Shipments.CountAsync());
        Assert.DoesNotContain(2061, shop.OutboxEvents());
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_row_without_a_tag_goes_to_the_cluster_that_claims_it_and_keeps_its_aliases(string kind)
    {
        var connection = await databases.NewAsync(kind);
        await Shops.LeaveAsync(connection, [new() { Id = Guid.NewGuid(), Aliases = "a:b c:d", Request = [0xFF] }]);

        await using var shop = Shops.Start(connection);

        var own = (await Shops.UnsavedRowsAsync(shop.Services))[0].Aliases;
        Assert.Matches(@"^@[0-9a-f]{8}\.[0-9a-f]{16}$", own);
        Assert.Equal($"{own} a:b c:d", Assert.Single(shop.Db().Rows()).Aliases);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task Two_idle_clusters_of_one_name_notice_each_other_until_one_stops(string kind)
    {
        var connection = await databases.NewAsync(kind);
        await using var first = Shops.Start(connection, more: Announce);
        await first.AdvanceExactlyAsync(TimeSpan.FromSeconds(20));
        Assert.Empty(first.Db().Rows());
        await using (var second = new SwimTestCluster(new() { Seed = 2, Start = first.Time.GetUtcNow() }, AddShop))
        {
            for (var step = 0; step < 130; step++)
            {
                await first.AdvanceExactlyAsync(TimeSpan.FromSeconds(2));
                await second.AdvanceExactlyAsync(TimeSpan.FromSeconds(2));
            }

            Assert.Contains("set Swim:Node:Seeds. With DiscoverThrough<ShopDb>(\"name\")", await first.ProblemAsync());
            Assert.Contains("A second cluster", await second.ProblemAsync());
        }

        await first.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Null(await first.ProblemAsync());
        Assert.Empty(first.Db().Rows());
        Assert.Equal([2061], first.OutboxEvents());

        static void Announce(SwimBuilder swim) => swim.AddOutbox<ShopDb>(static outbox => outbox.AnnouncesCluster = true);

        void AddShop(SwimBuilder swim)
        {
            Shops.Add(swim, connection);
            Announce(swim);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_restored_cluster_adopts_the_abandoned_rows_of_its_predecessor()
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await LeaveRowsAsync(connection, 1);
        await using var db = ShopDb.Open(connection);
        await db.Outbox.ExecuteUpdateAsync(static set => set.SetProperty(row => row.CreatedUnixMs, 1));
        using var file = new MemoryStream();
        await using (var old = await TestApp.NodeAsync(static _ => { })) await old.Client.BackupAsync(file);
        file.Position = 0;
        var backup = CheckedBackup.Of(file, static _ => { });
        file.Position = 0;
        new DirectoryRestorer(new NodeOptions { DataDirectory = _data.FullName, Cluster = "new" }).Write(file, backup, static _ => { });

        await using var app = await TestApp.NodeAsync(
            swim => Shops.Add(swim, connection), null, $"Swim:Node:Data={_data.FullName}", "Swim:Node:Cluster=new");
        await app.Client.ResumeClusterAsync();

        await TestCluster.UntilAsync("the order is shipped", () => db.Shipments.AnyAsync());
    }

    [Fact]
    public async Task A_row_from_before_the_start_starts_no_node_and_has_its_cluster_and_JSON_options()
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort) = (_data.FullName, 0)).AddOutbox<ShopDb>();
        builder.Services.AddDbContext<ShopDb>(options => ShopDb.Connect(options, connection));
        builder.Services.Configure<SwimClientOptions>(
            static client => client.Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper });
        using var host = builder.Build();
        var db = host.Services.GetRequiredService<ShopDb>();

        db.Enqueue(Flow.Step((Mailer m, Receipt receipt) => m.Send(receipt.Order)), new Receipt(7, "en"));
        await db.SaveChangesAsync();

        Assert.Empty(_data.GetFiles());
        await using var staging = Shops.Start(connection, name: "staging");
        Assert.Contains("\"ORDER\":7", V1.SubmitWorkflowRequest.Parser.ParseFrom(Assert.Single(db.Rows()).Request).InputJson);
        await using var production = Shops.Start(connection, seed: 2);
        Assert.Empty(db.Rows());
    }

    [Fact]
    public async Task A_tag_that_does_not_fit_its_column_is_left_out_with_a_warning()
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await using var shop = Shops.Start(await databases.NewAsync(Databases.Sqlite), more: swim =>
            swim.AddOutbox<NarrowDb>().Services.AddDbContext<NarrowDb>(options => ShopDb.Connect(options, connection)));
        var db = shop.Services.GetRequiredService<NarrowDb>();

        db.Enqueue<Mailer>(m => m.Send(1), new() { Key = "narrow" });
        await db.SaveChangesAsync();
        await shop.SettleAsync();

        Assert.Equal("mail:deliver", db.Set<SwimOutboxRow>().Local.Single().Aliases);
        Assert.NotNull(await shop.Client.FindAsync("narrow"));
        Assert.Equal([2362], shop.OutboxEvents());
    }

    // Gives their tag.
    private static async Task<string> LeaveRowsAsync(string connection, int count)
    {
        List<SwimOutboxRow> rows;
        await using (var shop = Shops.Start(connection)) rows = await Shops.UnsavedRowsAsync(shop.Services, count);
        await Shops.LeaveAsync(connection, rows);
        return rows[0].Aliases;
    }

    public sealed class NarrowDb(DbContextOptions<NarrowDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.AddSwimOutbox().Entity<SwimOutboxRow>().Property(static row => row.Aliases).HasMaxLength(30);
    }
}
