using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Hangfire.Common;
using Hangfire.Storage;
using Microsoft.AspNetCore.Builder;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Hangfire.Jobs;
using Swim.Node;
using SubmitWorkflowRequest = Swim.V1.SubmitWorkflowRequest;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Hangfire.Tests.Security;

/// <summary>Each way into a node is offered a well-formed job that calls an allowed method. Only the application may succeed.</summary>
public sealed class OtherCallerTests(OtherCallerTests.Application app) : IClassFixture<OtherCallerTests.Application>
{
    private const string JobTool = "hangfire.default:job";

    private static readonly ConcurrentDictionary<string, bool> Called = new();

    private readonly string _id = JobIds.New();

    private TestHost Host => app.Host;

    private JobPayload Payload => new(_id, MethodCall.Of(Job.FromExpression(() => Record(_id))), DateTime.UtcNow, []);

    private SubmitWorkflowRequest Request => JobRequests.ForJob(Payload, Job.FromExpression(() => Record(_id)), null).Request;

    public static void Record(string id) => Called[id] = true;

    [Fact]
    public async Task The_request_in_these_tests_runs_if_its_token_has_the_grant()
    {
        using var client = Host.Connect("submit hangfire.default:*");
        Assert.Equal(WorkflowState.Succeeded, (await client.RunAsync(Request)).State);
        Assert.True(Called.ContainsKey(_id));
    }

    [Theory]
    [InlineData("read"), InlineData("submit"), InlineData("operate app:*"), InlineData("submit hangfire.mail:*")]
    public async Task A_token_without_the_grant_can_neither_submit_nor_schedule_a_job(string grants)
    {
        using var client = Host.Connect(grants);
        var schedule = new V1.CreateScheduleRequest { Name = "s", Cron = "@daily", Document = Request.Document };

        Assert.Equal("PERMISSION_DENIED", (await Assert.ThrowsAsync<SwimException>(() => client.SubmitAsync(Request))).Code);
        Assert.Equal("PERMISSION_DENIED", (await Assert.ThrowsAsync<SwimException>(() => client.CreateScheduleAsync(schedule))).Code);
    }

    [Theory]
    [InlineData("tasks: [{ id: swim-job, tool: 'TOOL' }]", JobTool)]
    [InlineData("tasks: [{ id: swim-job, tool: 'TOOL' }]", "hangfire:occurrence")]
    [InlineData("tasks: [{ id: swim-job, tool: 'TOOL' }]", "hangfire:link")]
    [InlineData("tasks: [{ id: swim-job, tool: 'TOOL' }]", "hangfire.unserved:job")]
    [InlineData("tasks: [{ id: a, foreach: [1], tool: 'TOOL' }]", JobTool)]
    [InlineData("tasks: [{ id: a, tasks: [{ id: swim-job, tool: 'TOOL' }] }]", JobTool)]
    [InlineData("tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 }, compensate: { tool: 'TOOL' } }]", JobTool)]
    [InlineData("{ tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }], finally: [{ id: b, tool: 'TOOL' }] }", JobTool)]
    public async Task The_hosted_api_rejects_a_document_that_uses_the_pools_anywhere(string template, string tool)
    {
        var document = template.Replace("TOOL", tool);

        await AssertForbiddenAsync("v1/workflows", new { document });
        await AssertForbiddenAsync("v1/schedules/s", new { document, cron = "@daily" });
        using var batch = await app.Http.PostAsJsonAsync("v1/batches", new { entries = new[] { new { request = new { document } } } });
        Assert.Contains("PERMISSION_DENIED", await batch.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task The_hosted_api_rejects_an_included_document_and_a_failure_handler()
    {
        var documents = new Dictionary<string, string> { ["inner.yaml"] = $"tasks: [{{ id: swim-job, tool: '{JobTool}' }}]" };
        await AssertForbiddenAsync("v1/workflows", new { document = "tasks: [{ id: a, run: inner.yaml }]", documents });
        await AssertForbiddenAsync("v1/workflows", new { document = "tasks: [{ id: a, tool: 'app:pass-on' }]", failure_handler = JobTool });
    }

    [Fact]
    public async Task The_dashboard_rejects_a_submitted_job()
    {
        var fields = new Dictionary<string, string>
        {
            ["action"] = "submit",
            ["document"] = Request.Document,
            ["input"] = Request.InputJson,
            ["key"] = Request.IdempotencyKey,
        };
        using var form = new FormUrlEncodedContent(fields);
        using var page = await app.Http.PostAsync("?view=submit", form);

        Assert.Contains("can submit work for hangfire.default:job", await page.Content.ReadAsStringAsync());
        Assert.Null(Host.StateOf(_id));
    }

    [Fact]
    public async Task The_hosted_api_can_still_cancel_retry_and_trigger()
    {
        var id = Host.Jobs.Enqueue("unserved", () => Record(_id));
        var workflow = (await Host.Swim.FindAsync(JobIds.KeyOf(id)))!.Id;
        Host.Recurring.AddOrUpdate("manual", () => Record(_id), Cron.Never());

        await PostAsync($"v1/workflows/{workflow}/cancel");
        await Host.Swim.WaitAsync(workflow);
        Assert.Equal("Deleted", Host.StateOf(id));
        await PostAsync($"v1/workflows/{workflow}/retry");
        Assert.Equal("Enqueued", Host.StateOf(id));
        await PostAsync("v1/schedules/hf:manual/trigger");
        await Wait.UntilAsync(() => Called.ContainsKey(_id));
    }

    [Fact]
    public async Task A_child_workflow_cannot_run_a_job_even_if_a_handler_passes_on_its_callers_document()
    {
        var arguments = new { document = Request.Document, input = Request.InputJson };
        await RunThroughHostedApiAsync(
            "{ id: a, tool: 'app:pass-on', arguments: { document: $INPUT.document, input: $INPUT.input } }", arguments);
    }

    [Fact]
    public async Task A_step_cannot_run_a_job_even_if_a_workflow_method_passes_on_its_callers_arguments()
    {
        var arguments = new { tool = JobTool, payload = StoredJson.Write(Payload) };
        await RunThroughHostedApiAsync(
            "{ id: swim-job, tool: 'workflows:call', replay: true, arguments: { tool: $INPUT.tool, payload: $INPUT.payload } }", arguments);
    }

    [Fact]
    public async Task A_payload_is_never_read_from_a_workflow_or_schedule_that_only_looks_like_a_job()
    {
        using var client = Host.Connect("submit");
        var lookalike = Request;
        lookalike.Document = lookalike.Document.Replace(JobTool, "builtin:echo").Replace("\"payload\"", "\"value\"")
            .Replace(",\"swim-cancellation-wins\":true", "");
        await client.RunAsync(lookalike);
        var recurring = new Recurring.RecurringPayload("fake", Payload.Call, "UTC", null, default);
        var input = Encoding.UTF8.GetString(StoredJson.InputOf(recurring, ""));
        await client.CreateScheduleAsync(new() { Name = "hf:fake", Cron = "@never", Document = lookalike.Document, InputJson = input });

        using var connection = Host.Storage.GetConnection();
        Assert.Null(Host.Monitor.JobDetails(_id));
        Assert.False(Host.Jobs.Requeue(_id));
        Assert.DoesNotContain(Host.Monitor.SucceededJobs(0, 100), job => job.Key == _id);
        Assert.DoesNotContain(connection.GetRecurringJobs(), static job => job.Id == "fake");
        Assert.Null(Host.Get<IRecurringJobManagerV2>().TriggerJob("fake"));
    }

    private static object JsonOf(SubmitWorkflowRequest request) =>
        new { document = request.Document, input_json = request.InputJson, idempotency_key = request.IdempotencyKey };

    private async Task PostAsync(string path)
    {
        using var response = await app.Http.PostAsync(path, content: null);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task AssertForbiddenAsync(string path, object body)
    {
        using var response = await app.Http.PostAsJsonAsync(path, body);
        Assert.Contains("which AddHangfireJobs added", await response.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    private async Task RunThroughHostedApiAsync(string task, object input)
    {
        var request = new SubmitWorkflowRequest
        {
            Document = $"tasks: [{task}]",
            InputJson = StoredJson.Write(input).ToString(),
            IdempotencyKey = JobIds.KeyOf(_id),
        };
        Host.Log.Clear();
        using var response = await app.Http.PostAsJsonAsync("v1/workflows", JsonOf(request));
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());

        var run = await (await Host.Swim.FindAsync(request.IdempotencyKey))!.EndAsync().WaitAsync(Wait.Timeout);
        Assert.Equal(WorkflowState.Failed, run.State);
        Assert.Contains(Host.Log, static line => line.Text.Contains("runs only jobs that were created through Hangfire's API"));
        Assert.False(Called.ContainsKey(_id));
    }

    public sealed class Forwarder(WorkflowContext wf)
    {
        [SwimWorkflow("call")]
        public Task CallAsync(string tool, System.Text.Json.JsonElement payload) => wf.CallAsync(tool, new { payload });
    }

    public sealed class Application : IAsyncLifetime
    {
        public TestHost Host { get; private set; } = null!;

        public HttpClient Http { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Host = await TestHost.NodeAsync(
                static swim => swim.AddWorkflows<Forwarder>().AddTask("app:pass-on", PassOn),
                static web => web.MapSwim().AllowAnonymous(),
                TestKeys.Settings);
            Http = new HttpClient { BaseAddress = new Uri($"{Host.Web.Urls.Single()}/swim/") };
        }

        public async Task DisposeAsync()
        {
            Http.Dispose();
            await Host.DisposeAsync();
        }

        private static TaskResult<object> PassOn(string document, string input) =>
            TaskResult.Workflow<object>(document, System.Text.Json.Nodes.JsonNode.Parse(input));
    }
}
