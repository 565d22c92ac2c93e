using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Jobs;

/// <summary>The call <c>EnqueueJob</c> behaves like enqueueing from C#.</summary>
public sealed class EnqueueJobTests
{
    private const string Order = """{"orderId": 7, "locale": "de"}""";

    private static readonly Dictionary<string, string> Pairs = new() { ["team"] = "$INPUT" };

    [Fact]
    public async Task Every_option_stores_what_the_client_stores()
    {
        await using var cluster = Clusters.Mailing(out _);
        var parent = (await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = TimeSpan.FromDays(1) })).Id;
        var (minute, at) = (TimeSpan.FromMinutes(1), Clusters.Start.AddDays(2));
        (JobOptions Options, V1.EnqueueJobRequest Request)[] cases =
        [
            (new(), new()),
            (new() { Delay = minute }, new() { DelayMs = 60_000 }),
            (new() { Delay = -minute }, new() { DelayMs = -60_000 }),
            (new() { At = at }, new() { AtUnixMs = at.ToUnixTimeMilliseconds() }),
            (new() { Key = new string('a', 32) }, new() { Key = new string('a', 32) }),
            (new() { Key = "k", IfKeyExists = KeyRule.SkipWhileOpen }, new() { Key = "k", IfKeyExists = V1.IfKeyExists.SkipWhileOpen }),
            (new() { Key = "l", IfKeyExists = KeyRule.SkipUntilStarted },
                new() { Key = "l", IfKeyExists = V1.IfKeyExists.SkipUntilStarted }),
            (new() { Key = "m", IfKeyExists = KeyRule.Replace, MaxDelay = minute },
                new() { Key = "m", IfKeyExists = V1.IfKeyExists.Replace, MaxDelayMs = 60_000 }),
            (new() { After = parent, EvenIfFailed = true }, new() { After = parent, EvenIfFailed = true }),
            (new() { After = parent, EvenIfCancelled = true }, new() { After = parent, EvenIfCancelled = true }),
            (new() { Headers = Pairs }, new() { Headers = { Pairs } }),
            (new() { Labels = Pairs }, new() { Labels = { Pairs } }),
            (new() { Priority = SwimPriority.Low }, new() { Priority = "low" }),
            (new() { Attempts = 1 }, new() { Attempts = 1 }),
            (new() { Attempts = 4 }, new() { Attempts = 4 }),
            (new() { Backoff = TimeSpan.Zero }, new() { BackoffMs = 0 }),
            (new() { Backoff = 120 * minute }, new() { BackoffMs = 7_200_000 }),
            (new() { MaxBackoff = TimeSpan.FromSeconds(1) }, new() { MaxBackoffMs = 1_000 }),
            (new() { Timeout = minute }, new() { TimeoutMs = 60_000 }),
            (new() { ConcurrencyKey = "42" }, new() { ConcurrencyKey = "42" }),
            (new() { ConcurrencyKey = "$INPUT.a {{" }, new() { ConcurrencyKey = "$INPUT.a {{" }),
            (new() { Namespace = "team" }, new() { Namespace = "team" }),
        ];
        Assert.All(typeof(JobOptions).GetProperties(), option =>
            Assert.Contains(cases, pair => !Equals(option.GetValue(pair.Options), option.GetValue(new JobOptions()))));

        foreach (var (options, request) in cases)
        {
            (request.Handler, request.ArgumentsJson, request.Consistency) = ("mail:send", Order, "any");
            request.Aliases.Add("mail:deliver");
            Expression<Action<Mailer>> call = m => m.Send(7, "de", default);
            var sent = (V1.EnqueueJobRequest)JobCalls.CreateSubmission(cluster.Client, call, options).Message;
            Assert.Equal(WithoutSpelling(request), WithoutSpelling(sent));

            // The two jobs get different keys, so that both are stored.
            var fromCode = await cluster.Client.EnqueueAsync(call, options with { Key = options.Key?.ToUpperInvariant() });
            var expected = await StoredAsync(cluster, fromCode.Id, options.Namespace);
            var actual = await StoredAsync(cluster, await EnqueueAsync(cluster, request), options.Namespace);
            Assert.Equal(expected, actual);
        }
    }

    [Fact]
    public async Task A_workflow_method_has_the_same_document_as_from_the_client_and_runs()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddWorkflows<Shipping>());
        var options = new JobOptions { Delay = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromDays(30) };
        var request = new V1.EnqueueJobRequest
        {
            Handler = "workflows:ship",
            ArgumentsJson = """{"orderId":7}""",
            DelayMs = 1_000,
            TimeoutMs = 30 * TimeSpan.MillisecondsPerDay,
        };

        var fromCode = await cluster.Client.EnqueueAsync<Shipping>(s => s.RunAsync(7), options);
        var id = await EnqueueAsync(cluster, request);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(await StoredAsync(cluster, fromCode.Id), await StoredAsync(cluster, id));
        Assert.Equal(7, await cluster.Client.Workflow(id).ResultAsync<int>());
    }

    [Theory]
    [InlineData("""{"text":"$SECRET[x] ${{ 1 + $INPUT.n }} ${HOME} $$ $OUTPUT[a]","n":{"$INPUT":["$RUN.id"]}}""")]
    [InlineData("""{"$SECRET[x]":1,"${{ $RUN.id }}":2,"it's a\\b":3,"":4,"user_id":5}""")]
    [InlineData("""{"swim-due":"1d"}""")]
    [InlineData("{}")]
    public async Task Arguments_reach_the_handler_unchanged(string json)
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Mirror>());

        var id = await EnqueueAsync(cluster, new() { Handler = "mirror:echo", ArgumentsJson = $"\uFEFF {json}\n", DelayMs = 1 });
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        var echoed = await cluster.Client.Workflow(id).ResultAsync<JsonElement>();
        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(json), echoed), echoed.ToString());
    }

    [Theory]
    [InlineData("7", 0)]
    [InlineData("""["$SECRET[x]",{"a":null}]""", 1)]
    [InlineData("""{"swim-value":7}""", 0)]
    public async Task A_value_that_is_passed_whole_is_not_wrapped_again(string json, int delayMs)
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Mirror>());
        var arguments = $$"""{"swim-value":{{json}}}""";

        var id = await EnqueueAsync(cluster, new() { Handler = "mirror:whole", ArgumentsJson = arguments, DelayMs = delayMs });
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(json, await cluster.Client.Workflow(id).ResultAsync<string>());
    }

    [Fact]
    public async Task A_key_that_the_same_handler_holds_returns_that_job_in_both_directions()
    {
        await using var cluster = Clusters.Mailing(out _);
        var fromCode = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "a" });
        var byName = await EnqueueAsync(cluster, new() { Handler = "mail:send", ArgumentsJson = Order, Key = "b" });

        var repeated = await cluster.Client.EnqueueByNameAsync(new() { Handler = "mail:send", ArgumentsJson = Order, Key = "a" }, default);
        var renamed = await EnqueueAsync(cluster, new() { Handler = "post:send", Key = "a", Aliases = { "mail:send" } });
        var taken = await Assert.ThrowsAsync<SwimException>(() => EnqueueAsync(cluster, new() { Handler = "mail:bounce", Key = "a" }));

        Assert.Equal((fromCode.Id, true, fromCode.Id), (repeated.WorkflowId, repeated.Existing, renamed));
        Assert.Equal(byName, (await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "b" })).Id);
        Assert.Equal(("KEY_TAKEN", fromCode.Id), (taken.Code, taken.Holder));
        Assert.Contains("is 'mail:send' and not 'mail:bounce'", taken.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mail:bounce", 0, 15)]
    [InlineData("mail:bounce", 2, 2)]
    [InlineData("mail:once", 0, 1)]
    [InlineData("mail:once", 3, 3)]
    public async Task Attempts_come_from_the_request_then_the_handler_then_the_default(string handler, int requested, int expected)
    {
        await using var cluster = Clusters.Mailing(out var journal);

        await EnqueueAsync(cluster, new() { Handler = handler, Attempts = requested, BackoffMs = 0 });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(expected, journal.Lines.Count);
    }

    [Fact]
    public async Task A_task_of_a_document_has_one_attempt_if_its_handler_sets_none()
    {
        await using var cluster = Clusters.Mailing(out var journal);

        await (await cluster.Client.StartAsync("tasks: [{ id: a, tool: 'mail:bounce' }]")).EndAsync();

        Assert.Single(journal.Lines);
    }

    [Fact]
    public async Task No_caller_copies_a_handlers_settings()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Mirror>());

        var fromCode = await cluster.Client.EnqueueAsync<Mirror>(m => m.Limited());
        var id = await EnqueueAsync(cluster, new() { Handler = "mirror:limited", Consistency = "majority" });

        const string Expected = """{"$level":6,"consistency":"majority","name":"mirror:limited","output":"$OUTPUT[swim-job]","tasks":["""
            + """{"id":"swim-job","retry":{"backoff_ms":2000,"max_backoff_ms":3600000},"""
            + "\"tool\":\"mirror:limited\",\"use_handler_settings\":true}]}";
        Assert.Equal(Expected, (await StoredAsync(cluster, fromCode.Id)).DocumentJson);
        Assert.Equal(Expected, (await StoredAsync(cluster, id)).DocumentJson);
    }

    private static async Task<string> EnqueueAsync(SwimTestCluster cluster, V1.EnqueueJobRequest request) =>
        (await cluster.Client.EnqueueByNameAsync(request, default)).WorkflowId;

    private static Task<V1.GetInputResponse> StoredAsync(SwimTestCluster cluster, string id, string @namespace = "") =>
        cluster.Client.GetInputAsync(new() { WorkflowId = id, Namespace = @namespace });

    // The client sends the arguments without white space, and the aliases only with a key.
    private static V1.EnqueueJobRequest WithoutSpelling(V1.EnqueueJobRequest request)
    {
        var copy = new V1.EnqueueJobRequest(request) { ArgumentsJson = JsonNode.Parse(request.ArgumentsJson)!.ToJsonString() };
        if (copy.Key.Length == 0) copy.Aliases.Clear();
        return copy;
    }

    public sealed class Mirror
    {
        [SwimTask("mirror:limited", Attempts = 3, Timeout = "2m", Concurrency = 2, Rate = "5/s", NeedsMajority = true)]
        public int Limited() => 1;

        [SwimTask("mirror:echo")]
        public JsonElement Echo(Bag arguments) => JsonSerializer.SerializeToElement(arguments.Members);

        [SwimTask("mirror:whole")]
        public string Whole(JsonElement value) => value.GetRawText();
    }

    public sealed class Bag
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement> Members { get; set; } = [];
    }

    public sealed class Shipping(WorkflowContext wf)
    {
        [SwimWorkflow("ship")]
        public async Task<int> RunAsync(int orderId) => (await wf.CallAsync((Mailer m) => m.Send(orderId))).Order;
    }
}
