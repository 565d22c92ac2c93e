using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Browser.Tests;

/// <summary>Three nodes with something for every screen to show.</summary>
public sealed class Showroom : IAsyncLifetime
{
    private const string Checkout = """
        name: checkout
        tasks:
          - { id: reserve, tool: "builtin:delay", arguments: { ms: 200 }, compensate: { tool: "builtin:echo", arguments: { value: 1 } } }
          - { id: check-fraud, tool: "builtin:delay", arguments: { ms: 300 } }
          - id: charge
            depends_on: [reserve, check-fraud]
            tool: builtin:echo
            arguments: { value: { amount: 12.5 } }
            compensate: { tool: "builtin:fail", arguments: { code: BANK_DOWN, message: No answer }, retry: { max_attempts: 1 } }
          - id: ship
            depends_on: [charge]
            tool: builtin:fail
            arguments: { code: CARRIER_DOWN, message: The carrier has answered 503 }
        """;

    private const string Thumbnails = """
        name: thumbnails
        tasks:
          - { id: resize, foreach: $INPUT, tool: "builtin:echo", arguments: { value: "${{ 1000 / ($ITEM % 300) }}" },
              complete: { tolerate: 2 } }
          - { id: publish, depends_on: [resize], tool: "builtin:echo", arguments: { value: 1 } }
        """;

    private const string Crawl = """
        name: crawl
        tasks:
          - id: fetch
            foreach: [1, 2]
            tool: builtin:delay
            arguments: { ms: 3000000 }
            timeout_ms: 4000000
            circuit_breaker: true
            concurrency: { key: site, max: 2 }
        """;

    private const string Sync = """
        name: crm:sync
        tasks:
          - id: swim-job
            tool: builtin:fail
            arguments: { code: CRM_DOWN, message: The CRM has answered 502, retryable: true }
            retry: { max_attempts: 5, backoff_ms: 1h, max_backoff_ms: 1h }
        """;

    private const string Reminder = """
        name: mail:remind
        tasks:
          - { id: delay, wait_for: { delay: 7d } }
          - { id: swim-job, depends_on: [delay], tool: "builtin:echo", arguments: { value: $INPUT.orderId } }
        """;

    private const string Receipt = "{ name: send-receipt, tasks: [{ id: send, tool: 'builtin:delay', arguments: { ms: 40 } }] }";

    private TestCluster? _cluster;

    public string Address => $"http://127.0.0.1:{_cluster![0].HttpPort}/";

    public SwimClient Client { get; private set; } = null!;

    /// <summary>The IDs of its runs, by their names.</summary>
    public Dictionary<string, string> Runs { get; } = [];

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(3);
        Client = _cluster.Client(0);
        await Client.CreateScheduleAsync(new CreateScheduleRequest { Name = "digest", Cron = "0 2 1 1 *", Document = Receipt });
        await RunAsync(new() { Document = Thumbnails, InputJson = $"[{string.Join(',', Enumerable.Range(1, 1_000))}]" });
        await Client.StartAsync(Crawl);
        await Task.WhenAll(Enumerable.Range(0, 40).Select(at => Client.RunAsync(
            new SubmitWorkflowRequest { Document = Receipt, IdempotencyKey = $"receipt-{at}", Labels = { ["customer"] = $"{at}" } })));
        await Client.StartAsync("{ name: invoice, tasks: [{ id: render, tool: 'pdf:render' }] }");
        await RunAsync(new() { Document = Checkout, Labels = { ["order"] = "4711" } });
        Runs["refund"] = (await Client.StartAsync("{ name: refund, tasks: [{ id: manager, wait_for: { event: approval } }] }")).Id;
        await RunAsync(new() { Document = Receipt, Labels = { ["customer"] = "ada" } });
        await Client.StartAsync(new SubmitWorkflowRequest { Document = Sync, InputJson = """{"customer": "ada"}""" });
        await Client.StartAsync(
            new SubmitWorkflowRequest { Document = Reminder, InputJson = """{"orderId": 4711}""", IdempotencyKey = "remind-4711" });
    }

    public async Task DisposeAsync()
    {
        Client?.Dispose();
        if (_cluster is not null) await _cluster.DisposeAsync();
    }

    private async Task RunAsync(SubmitWorkflowRequest request)
    {
        var ended = await Client.RunAsync(request);
        Runs[ended.Name] = ended.WorkflowId;
    }
}
