using System.Net;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.V1;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Security;

/// <summary>Two teams share a cluster and a pool. Every name of the other team contains "bravo".</summary>
[Trait("Speed", "Slow")]
public sealed partial class TenantTests
{
    private const string Other = "bravo";

    // These names are one letter away from the other team's, so that a suggestion would reveal those.
    private const string Typos = "bravu:send shared:bravu-mail";
    private const string Own = "namespace: alpha", OwnRun = $"{Own}, workflow_id: RUN";

    // The request for each method that a reader may call.
    private static readonly Dictionary<string, string> Reads = new()
    {
        ["ListWorkflows"] = Own,
        ["GetWorkflow"] = OwnRun,
        ["WatchWorkflow"] = OwnRun,
        ["GetHistory"] = OwnRun,
        ["ValidateWorkflow"] = "document: DOCUMENT",
        ["ExplainWorkflow"] = OwnRun,
        ["GetWorkflowStatus"] = OwnRun,
        ["ListSteps"] = OwnRun,
        ["GetLogs"] = $"{OwnRun}, task_id: a",
        ["GetInput"] = OwnRun,
        ["FindWorkflow"] = $"{Own}, key: stuck",
        ["GetOverview"] = Own,
        ["ListMerges"] = Own,
        ["ListWorkers"] = "",
        ["ListPausedPools"] = Own,
        ["ListDeclarations"] = Own,
        ["GetJournal"] = OwnRun,
        ["GetStatus"] = "",
        ["GetMembers"] = "",
        ["GetReach"] = "",
        ["GetRtt"] = "",
        ["GetReports"] = $"{Own}, statistics: STATISTICS_PERIOD_DAY",
        ["GetRing"] = "",
        ["WatchMembers"] = "",
        ["FindStranded"] = "node_id: NODE",
        ["ListKeys"] = "",
        ["GetLevel"] = "",
        ["ListSchedules"] = Own,
        ["GetSchedule"] = $"{Own}, name: alpha-nightly",
        ["ListNamespaces"] = "",
    };

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_team_learns_nothing_about_another_and_operates_only_its_own_namespace()
    {
        Assert.Equal(ApiMethods.All.Where(static api => api.Rule.Role == Role.Read).Select(static api => api.Rule.Name).Order(),
            Reads.Keys.Order());
        await using var cluster = await StartAsync(2, static options => options with { Slots = 1 });
        var admin = new Caller(cluster, "admin");
        var stuck = await SubmitAsync(admin, "alpha", Calling("shared:bravu-mail", "bravu:send"), "stuck");
        var workers = new[] { Worker(cluster, "alpha", "alpha:send", "shared:alpha-mail"), Worker(cluster, Other, "bravo:send") };
        var shared = Worker(cluster, "common", "shared:alpha-mail", "shared:bravo-mail");
        await Task.WhenAll(workers.Append(shared).Select(static worker => worker.StartAsync()));
        await admin.UntilAsync("ListWorkers", "", "\"bravo\"", "\"alpha\"", "bravo-mail");
        var failed = await UseAsync(admin, "alpha");
        var foreign = await UseAsync(admin, Other);
        var queued = await FillSlotsAsync(admin);
        string[] runs = [stuck, failed, queued];
        await admin.UntilAsync("ExplainWorkflow", OwnRun.Replace("RUN", stuck), "Did you mean 'bravo'", "bravo-mail");

        foreach (var grants in new[] { "read@alpha", $"operate@alpha alpha:* {Typos}" })
        {
            var team = new Caller(cluster, grants);
            await team.UntilAsync("ListWorkers", "", "\"alpha\"", "alpha-mail");
            foreach (var (method, fields) in Reads)
            {
                foreach (var request in RequestsOf(fields, runs, $"{cluster[1].Parts.Self}"))
                {
                    var response = await team.CallAsync(method, request);
                    Assert.DoesNotMatch("^(PermissionDenied|InvalidArgument: (?!line)|Unknown|Unavailable)", response);
                    AssertHidden(method, response);
                }

                if (fields.StartsWith(Own, StringComparison.Ordinal))
                    Assert.StartsWith("PermissionDenied", await team.CallAsync(method, fields.Replace(Own, $"namespace: {Other}")));
                if (fields.Contains("RUN")) Assert.StartsWith("NotFound", await team.CallAsync(method, fields.Replace("RUN", foreign)));
            }

            await AssertOwnFiguresAsync(team, queued);
            await AssertPagesAsync(team.Http, runs);
        }

        await AssertSubmissionsAsync(cluster, admin);
        await AssertOperationsAsync(new Caller(cluster, "operate@alpha"), admin, failed, foreign);
        await Task.WhenAll(workers.Append(shared).Select(static worker => worker.StopAsync()));
    }

    [Fact]
    public async Task A_team_cannot_use_up_the_pauses_of_the_cluster()
    {
        await using var cluster = await StartAsync(1);
        var team = new Caller(cluster, "operate@alpha");
        for (var pool = 0; pool < 20; pool++) Assert.Contains("changed", await team.CallAsync("PausePool", $"{Own}, name: p{pool}"));

        Assert.Contains("20 names at a time", await team.CallAsync("PausePool", $"{Own}, name: more"));
        Assert.Contains("changed", await team.CallAsync("ResumePool", $"{Own}, name: p0, rate: 5/min"));
        Assert.Contains("changed", await new Caller(cluster, "operate").CallAsync("PausePool", $"{Own}, name: more"));
    }

    private static async Task AssertOwnFiguresAsync(Caller team, string queued)
    {
        var status = GetStatusResponse.Parser.ParseJson(await team.CallAsync("GetStatus", ""));
        Assert.Equal((true, 2), (status.Ready, status.MembersAlive));
        Assert.Equal((0, 0, 0, 0), (status.Workflows, status.Cells, status.SlotsBusy, status.Counters.Count));
        var reports = GetReportsResponse.Parser.ParseJson(await team.CallAsync("GetReports", Reads["GetReports"])).Reports;
        Assert.All(reports, static report => Assert.Equal((0, 0), (report.TasksRunning, report.TasksWaiting)));
        var handlers = reports.SelectMany(static report => report.Statistics.Handlers);
        Assert.Equal(2, handlers.Sum(static handler => handler.Succeeded + handler.Failed));
        Assert.Contains(reports.SelectMany(static report => report.Breakers), static breaker => breaker.Category == "alpha-breaker");
        await team.UntilAsync("GetOverview", Own, "{ \"tool\": \"builtin:delay\", \"waiting\": \"1\" }");
        var explanation = await team.CallAsync("ExplainWorkflow", OwnRun.Replace("RUN", queued));
        Assert.Contains("waits for a free slot", explanation);
        Assert.DoesNotContain("ahead of it", explanation);

        using var metrics = await team.Http.GetAsync("/metrics");
        Assert.Equal(HttpStatusCode.Forbidden, metrics.StatusCode);
        Assert.Contains("the metrics cover the whole node", await metrics.Content.ReadAsStringAsync());
    }

    private static async Task AssertPagesAsync(HttpClient http, string[] runs)
    {
        // The views are taken from the navigation, so that a new one is covered too.
        var views = ViewLink().Matches(await http.GetStringAsync("/")).Select(static match => match.Value).Distinct().ToList();
        Assert.Contains("view=cluster", views);
        string[] tabQueries = ["", "&task=a", "&tab=history", "&tab=input"];
        var tabs = runs.SelectMany(run => tabQueries.Select(tab => $"run={run}{tab}"));
        foreach (var query in views.Concat(tabs).Append(""))
        {
            var page = await http.GetStringAsync($"/?{query}");
            AssertHidden(query, page);
            Assert.DoesNotMatch("could not be loaded|This needs|ahead of it", page);
        }

        Assert.Contains("id=\"pool-alpha\"", await http.GetStringAsync("/?view=workers"));
        Assert.DoesNotContain("Backlog", await http.GetStringAsync("/?view=cluster"));
    }

    private static async Task AssertSubmissionsAsync(ClosedCluster cluster, Caller admin)
    {
        var team = new Caller(cluster, $"submit@alpha shared:alpha-mail {Typos}");
        var cases = new[] { ("bravu:send", "No worker serves the pool"), ("shared:bravu-mail", "they have alpha-mail.") };
        foreach (var (tool, expected) in cases)
        {
            // The administrator goes first, so that the document and its warnings are cached.
            var request = $"{Own}, document: {Calling(tool)}";
            Assert.Contains(Other, await admin.CallAsync("SubmitWorkflow", request));
            var response = await team.CallAsync("SubmitWorkflow", request);
            Assert.Contains(expected, response);
            AssertHidden(tool, response);
            AssertHidden(tool, await team.CallAsync("EnqueueJob", $"{Own}, handler: {tool}"));
            AssertHidden(tool, await team.CallAsync("CreateSchedule", $"name: s, cron: 0 0 1 1 *, {request}"));
        }

        // Whether another team's handler exists makes no difference to the response.
        foreach (var (method, space) in new[] { ("SubmitWorkflow", $"{Own}, "), ("ValidateWorkflow", "") })
        {
            var existing = await team.CallAsync(method, $"{space}document: {Calling("bravo:send")}");
            var missing = await team.CallAsync(method, $"{space}document: {Calling("bravo:sent")}");
            Assert.Equal(existing, missing.Replace("bravo:sent", "bravo:send"));
        }

        Assert.StartsWith("InvalidArgument", await admin.CallAsync("SubmitWorkflow", $"document: {Calling("bravo:sent")}"));

        // The same goes for a workflow that the team's worker returns, whose error is stored with the run.
        var run = await SubmitAsync(admin, "alpha", Calling("alpha:probe"), "probe");
        await team.UntilAsync("GetWorkflow", OwnRun.Replace("RUN", run), "the grant bravo:sent for the worker");
    }

    private static async Task AssertOperationsAsync(Caller team, Caller admin, string failed, string foreign)
    {
        foreach (var (method, fields) in new[]
        {
            ("DeleteWorkflow", $"workflow_id: {foreign}"), ("PausePool", "name: shared"), ("ResumePool", "name: shared"),
            ("CloseBreaker", "category: bravo-breaker"),
        })
        {
            Assert.StartsWith("PermissionDenied", await team.CallAsync(method, $"namespace: {Other}, {fields}"));
        }

        Assert.StartsWith("NotFound", await team.CallAsync("DeleteWorkflow", OwnRun.Replace("RUN", foreign)));
        Assert.Contains("acked", await team.CallAsync("DeleteWorkflow", OwnRun.Replace("RUN", failed)));
        AssertHidden("PausePool", await team.CallAsync("PausePool", $"{Own}, name: bravu"));
        Assert.Equal("{ \"changed\": true }", await team.CallAsync("PausePool", $"{Own}, name: alpha:send"));
        Assert.Equal("{ \"changed\": true }", await team.CallAsync("ResumePool", $"{Own}, name: shared, rate: 5/min"));
        Assert.Equal("{ \"changed\": true }", await team.CallAsync("ResumePool", $"{Own}, name: shared"));
        Assert.DoesNotContain("found", await team.CallAsync("CloseBreaker", $"{Own}, category: bravo-breaker"));
        Assert.Contains("\"closed\": true", await team.CallAsync("CloseBreaker", $"{Own}, category: alpha-breaker"));

        Assert.Contains("\"name\": \"shared\", \"paused\": true", await admin.CallAsync("ListPausedPools", $"namespace: {Other}"));
        Assert.Contains("\"state\": \"OPEN\"", await admin.CallAsync("GetReports", $"namespace: {Other}"));
        Assert.Contains("do=pause-pool", await team.Http.GetStringAsync("/?view=workers"));
    }

    private static void AssertHidden(string source, string response) =>
        Assert.False(response.Contains(Other, StringComparison.OrdinalIgnoreCase), $"{source}: {response}");

    private static IEnumerable<string> RequestsOf(string fields, string[] runs, string node) =>
        fields.Contains("RUN") ? runs.Select(run => fields.Replace("RUN", run))
        : fields.Contains("DOCUMENT") ? Typos.Split(' ').Select(tool => fields.Replace("DOCUMENT", Calling(tool)))
        : [fields.Replace("NODE", node)];

    private static string Calling(params string[] tools) =>
        $"tasks: [{string.Join(',', tools.Select(static (tool, index) => $"{{ id: {(char)('a' + index)},tool: '{tool}' }}"))}]";

    // Gives a team its statistics, limits, circuit breaker, error code, schedule and pause. Returns its failed run.
    private static async Task<string> UseAsync(Caller admin, string team)
    {
        var document = $$"""
            name: {{team}}-run
            tasks:
              - { id: a, tool: 'shared:{{team}}-mail', rate: [{ key: {{team}}-limit, max: 100/h }] }
              - id: b
                tool: {{team}}:send
                depends_on: [a]
                retry: { max_attempts: 1 }
                circuit_breaker: { category: {{team}}-breaker, failures: 1, reset: 1h }
            """;
        var run = await SubmitAsync(admin, team, document, "failing");
        await admin.UntilAsync("GetWorkflow", $"namespace: {team}, workflow_id: {run}", "WORKFLOW_STATE_PARTIAL", $"{team}-error");
        await admin.UntilAsync("GetReports", $"namespace: {team}", $"{team}-limit", $"{team}-breaker");
        var schedule = $"namespace: {team}, name: {team}-nightly, cron: 0 0 1 1 *, document: {Calling($"{team}:send")}";
        Assert.StartsWith("{", await admin.CallAsync("CreateSchedule", schedule));
        Assert.StartsWith("{", await admin.CallAsync("SetNamespace", $"name: {team}, rate: 1000/s"));
        Assert.StartsWith("{", await admin.CallAsync("PausePool", $"namespace: {team}, name: shared, reason: {team}-reason"));
        if (team != Other) Assert.StartsWith("{", await admin.CallAsync("ResumePool", $"namespace: {team}, name: shared"));
        return run;
    }

    // The other team takes all slots and has a backlog. Returns a run that is queued behind it.
    private static async Task<string> FillSlotsAsync(Caller admin)
    {
        const string Delay = "tasks: [{ id: a, tool: 'builtin:delay', arguments: { ms: 280000 } }]";
        for (var run = 0; run < 5; run++) await SubmitAsync(admin, Other, Delay, $"delay-{run}");
        await UntilBusyAsync();
        var queued = await SubmitAsync(admin, "alpha", Delay, "queued");
        await admin.UntilAsync("ExplainWorkflow", OwnRun.Replace("RUN", queued), "ahead of it");
        return queued;

        async Task UntilBusyAsync()
        {
            foreach (var node in new[] { 0, 1 }) await admin.At(node).UntilAsync("GetStatus", "", "\"slotsBusy\": 1");
        }
    }

    private static async Task<string> SubmitAsync(Caller admin, string team, string document, string key)
    {
        var response = await admin.CallAsync("SubmitWorkflow", $"namespace: {team}, idempotency_key: {key}, document: {document}");
        Assert.True(response.StartsWith('{'), response);
        return SubmitWorkflowResponse.Parser.ParseJson(response).WorkflowId;
    }

    private static IHost Worker(ClosedCluster cluster, string name, params string[] tools)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var grants = $"submit@{name} {string.Join(' ', tools.Select(static tool => $"serve={tool.Split(':')[0]}"))}";
        var swim = builder.Services.AddSwimClient(options => options.Token = Token(grants)).AddSwimWorker($"{cluster.Address(1)}");
        foreach (var tool in tools)
            swim.AddTask(tool, () => tool.EndsWith(":send", StringComparison.Ordinal) ? throw new IOException($"{name}-error") : 1);
        swim.AddTask($"{tools[0].Split(':')[0]}:probe", static () => TaskResult.Workflow<int>(Calling("bravo:sent")));
        return cluster.Own(builder.Build());
    }

    [GeneratedRegex("view=[a-z]+")]
    private static partial Regex ViewLink();

    /// <summary>Calls methods by name over gRPC, with requests in the form "field: value, field: value". A document comes last.</summary>
    private sealed class Caller(ClosedCluster cluster, string grants, int node = 0)
    {
        public HttpClient Http { get; } = cluster.Http(Token(grants));

        private CallInvoker Invoker => field ??= cluster
            .Own(GrpcChannel.ForAddress($"https://{cluster.Address(node)}", new() { HttpClient = Http })).CreateCallInvoker();

        public Caller At(int other) => new(cluster, grants, other);

        /// <summary>Returns the first response as JSON, or the status and message of the error.</summary>
        public async Task<string> CallAsync(string name, string fields)
        {
            var api = ApiMethods.Named(name).Descriptor;
            var parts = fields.Split("document: ", 2);
            var pairs = parts[0].Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(static pair => pair.Split(": ", 2));
            var json = pairs.Concat(parts is [_, var document] ? [["document", document]] : [])
                .ToDictionary(static pair => pair[0], static pair => pair[1]);
            var request = api.InputType.Parser.ParseJson(System.Text.Json.JsonSerializer.Serialize(json));
            var marshaller = Marshallers.Create(static message => message.ToByteArray(), api.OutputType.Parser.ParseFrom);
            var method = new Method<IMessage, IMessage>(MethodType.ServerStreaming, api.Service.FullName, name, marshaller, marshaller);
            using var call = Invoker.AsyncServerStreamingCall(method, null, new(deadline: DateTime.UtcNow + AtMost), request);
            try
            {
                Assert.True(await call.ResponseStream.MoveNext());
                return $"{call.ResponseStream.Current}";
            }
            catch (RpcException failure)
            {
                return $"{failure.StatusCode}: {failure.Status.Detail}";
            }
        }

        public async Task UntilAsync(string name, string fields, params string[] expected)
        {
            for (var end = DateTime.UtcNow + AtMost; ; await Task.Delay(50))
            {
                var response = await CallAsync(name, fields);
                if (expected.All(response.Contains)) return;
                Assert.True(DateTime.UtcNow < end, $"{name} lacks {string.Join(" or ", expected)}: {response}");
            }
        }
    }
}
