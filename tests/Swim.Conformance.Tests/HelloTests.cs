using System.Text.Json.Nodes;

namespace Swim.Conformance.Tests;

[Collection(nameof(SharedWorker))]
public sealed class HelloTests(SharedSessions shared, ITestOutputHelper output) : ConformanceCases(output)
{
    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task Hello_lists_the_pools_with_their_tasks_and_slots(Language language)
    {
        var hello = (await SharedWorkerAsync(shared, language)).Stream.Hello;
        var pool = Assert.Single(hello.Pools);
        Assert.Equal(("test", 32, false, 24), (pool.Name, pool.Slots, pool.ExemptFromTotal, hello.TotalSlots));
        Assert.Equal(
            "block checkpoint child context cycle echo fail limited nothing report snooze text throw wait whole".Split(' '),
            pool.Tasks.Select(static task => task.Name).Order(StringComparer.Ordinal));
        Assert.Equal(["conformance"], hello.Capabilities);
        Assert.InRange(hello.WorkerId.Length, 1, 128);
    }

    [Theory, CSharp, TypeScript, Python, Covers("Connect")]
    public async Task Every_ping_gets_a_heartbeat_while_tasks_run(Language language)
    {
        var session = await SharedWorkerAsync(shared, language);
        var attempt = await session.StartGatedAsync();
        for (var ping = 0; ping < 5; ping++) await session.Stream.RoundTripAsync();
        await attempt.AssertStillRunsAsync();
        Assert.DoesNotContain(session.Stream.Received.Items, static message => message.Heartbeat && message.Token.Length > 0);
    }

    [Theory, CSharp, TypeScript, Python, Covers("Declare limits")]
    public async Task Hello_declares_a_handlers_settings_and_enforces_its_limits(Language language)
    {
        var task = await TaskAsync(language, "limited");
        Assert.Equal((3, 45_000L, 20_000L), (task.Attempts, task.TimeoutMs, task.HeartbeatTimeoutMs));
        Assert.Matches("^10/(min|60s)$", task.Limits.Rate);
        var limits = new HandlerLimits
        {
            Enforce = true,
            Concurrency = 4,
            Rate = task.Limits.Rate,
            RateBy = "tenant",
            FairnessBy = "tenant",
            ArgumentFormJson = task.Limits.ArgumentFormJson,
            CircuitBreaker = "mail",
            BreakAfter = 7,
            BreakForMs = 60_000,
        };
        Assert.Equal(limits, task.Limits);
        Assert.Equal("tenant", JsonNode.Parse(task.Limits.ArgumentFormJson)!["members"]![0]!["names"]![0]!.GetValue<string>());
    }

    // Enforcing the absence of limits lets a deployment lift the limits that were stored with older jobs.
    [Theory, CSharp, TypeScript, Python, Covers("Declare limits")]
    public async Task A_handler_without_settings_leaves_the_defaults_to_the_node(Language language)
    {
        var task = await TaskAsync(language, "echo");
        Assert.Equal((0, 0L, 0L), (task.Attempts, task.TimeoutMs, task.HeartbeatTimeoutMs));
        Assert.Equal(new HandlerLimits { Enforce = true }, task.Limits);
    }

    [Theory, CSharp, TypeScript, Python, Covers("Declare sensitive members")]
    public async Task Hello_declares_a_handlers_sensitive_members(Language language)
    {
        Assert.Contains("tenant", (await TaskAsync(language, "limited")).Sensitive);
        Assert.Empty((await TaskAsync(language, "echo")).Sensitive);
    }

    // Schemas are optional, and a .NET worker declares none.
    [Theory, TypeScript, Python, Covers("Validate arguments with JSON Schema")]
    public async Task Hello_has_the_schema_of_a_handlers_arguments(Language language)
    {
        var schema = JsonNode.Parse((await TaskAsync(language, "limited")).InputSchemaJson)!;
        Expect.Json("\"string\"", schema["properties"]?["tenant"]?["type"]);
        Expect.Json("""["tenant"]""", schema["required"]);
    }

    private async Task<WorkerTask> TaskAsync(Language language, string name) =>
        (await SharedWorkerAsync(shared, language)).Stream.Hello.Pools.Single().Tasks.Single(task => task.Name == name);
}
