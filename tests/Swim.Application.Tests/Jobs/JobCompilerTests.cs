using System.Linq.Expressions;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Client.Workflows;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Application.Tests.Jobs;

/// <summary>A node compiles a job from a cached template. It must store exactly what it would for the job's document.</summary>
public sealed class JobCompilerTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly JobOptions[] MethodOptions =
    [
        new(), new() { Timeout = Hour }, new() { Timeout = 900 * Hour, Priority = SwimPriority.Background },
        new() { Priority = SwimPriority.Critical, Delay = Hour }, new() { At = Clusters.Start + Hour, Timeout = Hour / 7 },
        new() { Labels = new Dictionary<string, string> { ["tenant"] = "a" }, Timeout = Hour },
    ];

    private static readonly JobOptions[] HandlerOptions =
    [
        new(), new() { Attempts = 1 }, new() { Attempts = 1, Backoff = Hour }, new() { Attempts = 1_000, Timeout = 168 * Hour },
        new() { Backoff = TimeSpan.Zero }, new() { Backoff = 24 * Hour }, new() { MaxBackoff = TimeSpan.FromSeconds(1) },
        new() { Backoff = WorkflowDefaults.Backoff }, new() { Backoff = WorkflowDefaults.Backoff, Attempts = 3 },
        new() { Backoff = WorkflowDefaults.Backoff, MaxBackoff = WorkflowDefaults.MaxBackoff },
        new() { Timeout = WorkflowDefaults.Timeout }, new() { Priority = SwimPriority.Normal }, new() { Priority = SwimPriority.High },
        new() { Delay = Hour, Priority = SwimPriority.Low }, new() { At = Clusters.Start + Hour, Attempts = 2 },
        new() { Labels = new Dictionary<string, string> { ["tenant"] = "a" } },
        new() { Labels = new Dictionary<string, string> { ["tenant"] = "b" }, Timeout = Hour, Delay = Hour },
    ];

    private static readonly string[] KeysWithMarkers =
        ["$5", "$", "a$ b$", "$$", "$INPUT.x", "$$OUTPUT[a]", "{{ x }}", "{{{$", "${{ $RUN }}", "{$x}", "$OUTPUT[=4]true"];

    public interface IOpen
    {
        [SwimTask("open:take")]
        void Take(Dictionary<string, int?> values);

        [SwimTask("open:once", Attempts = 1, Timeout = "2m", Concurrency = 3)]
        void Once();

        [SwimWorkflow("open")]
        Task RunAsync(int order);
    }

    [Fact]
    public async Task A_job_has_the_same_ID_as_its_document()
    {
        await using var cluster = Clusters.Mailing(out _);
        string?[] keys = [null, "a", "42", " ", "\"\\é😀\n", VaryingParts.KeyPlaceholder, .. KeysWithMarkers];
        string[][] allNames =
        [
            [], [""], ["a"], ["a", "b"], ["a\"\"b"], ["b", "a"], ["swim-value"], ["swim-due"], ["swim-null"], [VaryingParts.KeyPlaceholder],
        ];
        var random = new Random(1);
        for (var round = 0; round < 150; round++)
        {
            var options = OneOf(HandlerOptions) with { Key = $"key-{round}", ConcurrencyKey = round % 2 == 0 ? null : OneOf(keys) };
            var values = OneOf(allNames).ToDictionary(static name => name, _ => OneOf<int?>([null, round]));
            await CompareAsync((IOpen open) => open.Take(values), options);
        }

        foreach (var key in KeysWithMarkers) await CompareAsync((IOpen open) => open.Once(), new() { Key = key, ConcurrencyKey = key });
        foreach (var (index, options) in MethodOptions.Index())
            await CompareAsync((IOpen open) => open.RunAsync(7), options with { Key = $"method-{index}" });

        T OneOf<T>(T[] choices) => choices[random.Next(choices.Length)];

        async Task CompareAsync(LambdaExpression lambda, JobOptions options)
        {
            var (client, call) = (cluster.Client, JobCall.Read(lambda));
            var job = JobCalls.CreateSubmission(client, lambda, options);
            var row = JobEncoder.Write(call, client.Handlers.Find(call.Target), options, client.Json.ForHandlers);
            Assert.IsType<V1.EnqueueJobRequest>(job.Message);
            Assert.Equal(row.Request, job.AsDocument().Request);

            var stored = await job.StartAsync(client, default);
            var repeated = await client.SubmitAsync(row.Request);

            Assert.Equal((stored.Id, true), (repeated.WorkflowId, repeated.Existing));
        }
    }

    [Fact]
    public async Task A_stored_job_shares_a_parsed_definition_and_keeps_its_own_settings()
    {
        await using var cluster = Clusters.Mailing(out _);
        var jobs = new List<WorkflowHandle>();
        foreach (var options in HandlerOptions.Concat(HandlerOptions.Select(static options => options with { ConcurrencyKey = "k" })))
            jobs.Add(await cluster.Client.EnqueueAsync<IOpen>(open => open.Take(new()), options));
        foreach (var key in KeysWithMarkers)
            jobs.Add(await cluster.Client.EnqueueAsync<IOpen>(open => open.Take(new()), new() { ConcurrencyKey = key }));
        foreach (var options in MethodOptions) jobs.Add(await cluster.Client.EnqueueAsync<IOpen>(open => open.RunAsync(7), options));
        var cache = new DefinitionCache();
        var parsed = new HashSet<WorkflowDefinition>(ReferenceEqualityComparer.Instance);

        foreach (var job in jobs)
        {
            var bytes = Encoding.UTF8.GetBytes((await cluster.Client.GetInputAsync(new() { WorkflowId = job.Id })).DocumentJson);
            var (expected, actual) = (WorkflowReader.FromCanonical(bytes, DocumentFormat.Latest).Definition!, cache.GetOrParse(bytes)!);
            parsed.Add(actual.Shared ?? actual);

            Assert.Equal(bytes, CanonicalWorkflow.Write(actual));
            Assert.Equal(SettingsOf(expected), SettingsOf(actual));
            Assert.Same(actual.Tasks[^1], actual.Find(JobConventions.TaskId));
        }

        // A handler's job has five combinations of a wait and labels, each with and without a concurrency key. A method has four.
        Assert.Equal(14, parsed.Count);

        static object SettingsOf(WorkflowDefinition job) => (
            job.Kind, job.Level, job.IsDelayed, job.IsInSaga, job.Timeout, job.Tasks[^1].Retry, job.Tasks[^1].Timeout,
            job.Tasks[^1].Scheduling.Priority, job.Tasks[^1].Scheduling.Limits.SingleOrDefault(), job.Tasks[^1].DependsOn.Count);
    }

    [Fact]
    public async Task Escaping_does_not_count_toward_the_length_of_a_concurrency_key()
    {
        await using var cluster = Clusters.Mailing(out _);
        var options = new JobOptions { ConcurrencyKey = new string('$', SchedulingReader.KeyLengthMax) };

        var job = await cluster.Client.EnqueueAsync<IOpen>(open => open.Once(), options);

        var stored = await cluster.Client.GetInputAsync(new() { WorkflowId = job.Id });
        var limit = WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes(stored.DocumentJson)).Definition!.Tasks[0].Scheduling.Limits[0];
        Assert.Equal(options.ConcurrencyKey, ValueTemplate.Parse(limit.Key, out _)!.Fill(static _ => "$"));
    }

    [Theory]
    [InlineData(""" "retry":{"max_attempts":1001}, """)]
    [InlineData(""" "retry":{"backoff_ms":5,"max_backoff_ms":4}, """)]
    [InlineData(""" "timeout_ms":0, """)]
    [InlineData(""" "timeout_ms":99999999999999999, """)]
    public void Stored_settings_that_are_out_of_range_are_not_applied(string fields) => Assert.Null(new DefinitionCache().GetOrParse(
        Encoding.UTF8.GetBytes(
            $$"""{"$level":6,"tasks":[{"id":"swim-job",{{fields.Trim()}}"tool":"a:b","use_handler_settings":true}]}""")));

    [Fact]
    public async Task A_keyed_job_of_an_earlier_release_is_found_again()
    {
        await using var cluster = Clusters.Mailing(out _);
        var earlier = await cluster.Client.SubmitAsync(new()
        {
            Document = """{"name":"mail:bounce","tasks":[{"id":"swim-job","tool":"mail:bounce","arguments":{},"retry":{"max_attempts":15,"""
                + """ "backoff_ms":2000,"max_backoff_ms":3600000},"timeout_ms":1800000}],"output":"$OUTPUT[swim-job]"}""",
            Format = "json",
            InputJson = "{}",
            IdempotencyKey = "order-7",
        });
        var batch = cluster.Client.NewBatch();
        batch.Enqueue(new() { Document = "tasks: [{ id: a, tool: 'mail:bounce' }]" });
        batch.Enqueue<Mailer>(m => m.Bounce(), new() { Key = "order-7" });
        batch.Enqueue<Mailer>(m => m.Send(1));

        var repeated = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Key = "order-7" });
        var results = await batch.SubmitAsync();

        Assert.Equal((earlier.WorkflowId, true), (repeated.Id, repeated.IsExisting));
        Assert.Equal([false, true, false], results.Select(static result => result.Workflow!.IsExisting));
        Assert.Equal(earlier.WorkflowId, results[1].Workflow!.Id);
    }

    [Fact]
    public void A_request_has_the_attempts_and_the_timeout_of_a_remote_handler_but_not_its_limits()
    {
        using var client = new SwimClient();

        var sent = JobCalls.CreateSubmission(client, (IOpen open) => open.Once(), null).Message;

        Assert.Equal(new V1.EnqueueJobRequest { Handler = "open:once", ArgumentsJson = "{}", Attempts = 1, TimeoutMs = 120_000 }, sent);
    }

    [Theory]
    [InlineData("42")]
    [InlineData("swim-key")]
    [InlineData("a\"b\\c <é😀>\n")]
    public async Task A_concurrency_key_is_stored_as_it_was_given(string key)
    {
        await using var cluster = Clusters.Mailing(out _);

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { ConcurrencyKey = key });
        await job.ResultAsync();

        var stored = await cluster.Client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).GetInputAsync(new() { WorkflowId = job.Id }, call), default, default);
        Assert.Equal(key, (string?)JsonNode.Parse(stored.DocumentJson)!["tasks"]![0]!["concurrency"]![0]!["key"]);
    }
}
