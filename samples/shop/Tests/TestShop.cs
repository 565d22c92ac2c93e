using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Swim.Testing;

namespace Shop.Tests;

/// <summary>The whole application, on a simulated cluster.</summary>
internal sealed class TestShop(SwimTestOptions? options = null) : WebApplicationFactory<Program>
{
    private readonly DirectoryInfo _ledger = Directory.CreateTempSubdirectory("shop-");

    public SwimTestCluster Cluster => Services.GetRequiredService<SwimTestCluster>();

    public string[] Done(string what) => Services.GetRequiredService<Outside>().Done(what);

    /// <summary>Places an order, and gives its address once the cluster rests.</summary>
    public async Task<string> OrderAsync(decimal amount)
    {
        var answer = await CreateClient().PostAsJsonAsync("/orders", new NewOrder("ada@example.org", "book", "4242", amount));
        await Cluster.SettleAsync();
        return $"/orders/{await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync()}";
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        // Windows deletes no file that the pool of connections still has open.
        using (var database = new SqliteConnection($"Data Source={_ledger.FullName}/shop.db")) SqliteConnection.ClearPool(database);
        if (Directory.Exists(_ledger.FullName)) _ledger.Delete(recursive: true);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("LEDGER", _ledger.FullName).ConfigureTestServices(services => services.AddSwimTestCluster(options));
}
