namespace Swim.Application.Tests.Deployment;

/// <summary>An application whose node is alone, and takes little until it is used.</summary>
[Trait("Speed", "Slow")]
public sealed class SingleInstanceTests
{
    [Fact]
    public async Task An_empty_directory_takes_two_MiB()
    {
        await using var all = new Instances();
        var one = await all.StartAsync("a", "SWIM_CHECKPOINT_MIB=64");
        await one.StopAsync();
        Assert.Equal(2, new DirectoryInfo(all.PathOf("a")).EnumerateFiles().Sum(static file => file.Length) >> 20);
    }

    [Fact]
    public async Task First_requests_that_come_together_to_both_ports_are_all_served()
    {
        await using var all = new Instances();
        var one = await all.StartAsync("a");
        await one.RunJobAsync();
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{one.Node.HttpPort}") };
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", one.Node.GrpcPort)] });
        string[] paths = ["/", "/readyz", "/metrics", "/openapi.json", "/v1/workflows"];

        var listed = client.ListAsync(new());
        var pages = await Task.WhenAll(paths.Select(http.GetStringAsync));

        Assert.Single((await listed).Workflows);
        Assert.All(pages, Assert.NotEmpty);
    }
}
