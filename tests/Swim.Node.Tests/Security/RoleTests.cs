using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Microsoft.AspNetCore.Routing;
using Swim.Core.Primitives;
using Swim.Node.Api;
using Swim.Node.Calls;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed partial class RoleTests
{
    private static readonly List<string> Denials = ["PERMISSION_DENIED", "TOKEN_REQUIRED", "TOKEN_INVALID"];

    // Apart from the table under test: what each role adds to those before it.
    private static readonly (string Role, string Adds)[] Ladder =
    [
        ("none", "GetLive GetReady GetSettled GetStarted Health"),
        ("read", "GetWorkflow WatchWorkflow ListWorkflows ListMerges ExplainWorkflow ValidateWorkflow GetLogs GetMembers WatchMembers "
            + "GetStatus GetRing GetReach GetRtt GetMetrics GetDescription ServerReflectionInfo ListKeys ListWorkers GetHistory Unknown "
            + "GetSchedule ListSchedules ListNamespaces FindWorkflow GetInput ListDeclarations GetOverview GetReports GetWorkflowStatus "
            + "ListSteps ListPausedPools GetJournal GetLevel FindStranded"),
        ("submit", "SubmitWorkflow SubmitWorkflows CancelWorkflow SignalWorkflow RetryWorkflow PauseWorkflow ResumeWorkflow "
            + "CreateSchedule PauseSchedule ResumeSchedule DeleteSchedule TriggerSchedule BackfillSchedule SetScheduleCron "
            + "RollbackWorkflow WaiveEffects CancelKeepingEffects CancelByKey RescheduleWorkflow DiscardSignal EnqueueJob EnqueueJobs"),
        ("operate", "Drain Leave Elect RemoveMember DeleteWorkflow ResumeCluster PausePool ResumePool RaiseLevel CloseBreaker "
            + "EraseDeleted"),
        ("admin", "InstallKey UseKey RemoveKey RevokeToken Connect SetNamespace Backup"),
    ];

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Every_method_is_open_to_its_role_and_those_above_and_to_no_other()
    {
        await using var cluster = await StartAsync(1);
        Assert.Empty(cluster[0].Endpoints.Select(ApiMethods.RuleOf).Where(static rule => rule.Audience == Audience.Nobody).ToList());
        var served = Routes(cluster).Select(static route => ApiMethods.RuleOf(route).Name).ToList();
        var expected = new SortedSet<string>();
        Assert.Equal(Ladder[0].Adds.Split(' ').Order(), await OpenToAsync(cluster, cluster.Http()));
        foreach (var (role, adds) in Ladder)
        {
            expected.UnionWith(adds.Split(' ').Intersect(served));
            Assert.Equal(expected, await OpenToAsync(cluster, cluster.Http(Token(role))));
        }

        var refused = cluster[0].Parts.Counters.Snapshot().Where(static count => count.Key.StartsWith("denied_", StringComparison.Ordinal));
        Assert.True(refused.Sum(static count => count.Value) > 100);
        // One more: the admin's empty key was refused by the service, not by the gate.
        await UntilAsync(() => cluster.Audit().Sum(static line => (int?)line["count"] ?? (Denials.Contains($"{line["result"]}") ? 1 : 0))
            == refused.Sum(static count => count.Value) + 1);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Every_request_with_a_namespace_is_refused_in_another()
    {
        await using var cluster = await StartAsync(1);
        var (http, own) = (cluster.Http(Token("submit@a,b")), cluster.Client(Token("submit@a")));
        var methods = V1.Workflows.Descriptor.Methods.Where(static method => method.InputType.FindFieldByName("namespace") is not null);
        Assert.True(methods.Count() >= 8);
        foreach (var (method, space) in methods.SelectMany(static method => new[] { (method, "b"), (method, "ab"), (method, "") }))
        {
            var request = method.InputType.Parser.ParseJson($$"""{ "namespace": "{{space}}" }""");
            var needed = method.InputType.FindFieldByName(method.Name == "SignalWorkflow" ? "name" : "task_id");
            needed?.Accessor.SetValue(request, "a");
            var route = Routes(cluster).Single(one => one.DisplayName == method.Name);
            var byGrpc = await GrpcAsync(cluster, http, $"/swim.v1.Workflows/{method.Name}", request);
            var byHttp = await HttpAsync(http, route, $"?namespace={space}{(needed is null ? "" : $"&{needed.Name}=a")}");
            // Deleting needs the role operate.
            var isRefused = space != "b" || method.Name == "DeleteWorkflow";
            Assert.Equal((method.Name, isRefused, isRefused), (method.Name, byGrpc == Denials[0], byHttp == Denials[0]));
        }

        foreach (var method in V1.Schedules.Descriptor.Methods)
            Assert.Equal((method.Name, Denials[0]), (method.Name, await GrpcAsync(cluster, http, $"/swim.v1.Schedules/{method.Name}")));

        var foreign = (await cluster.Client(Token()).RunAsync(new() { Document = Echo, Namespace = "c" })).WorkflowId;
        Assert.Equal("NOT_FOUND", await RefusalAsync(own.GetAsync(foreign, "a")));
        Assert.Equal("NOT_FOUND", await RefusalAsync(own.CancelAsync(foreign, "a")));
        Assert.Equal("NOT_FOUND", await RefusalAsync(own.ExplainAsync(foreign, "", "a")));
        Assert.Equal("NOT_FOUND", await RefusalAsync(own.LogsAsync(new() { WorkflowId = foreign, TaskId = "a", Namespace = "a" })));
    }

    [Fact]
    public async Task Every_request_about_schedules_is_refused_in_another_namespace()
    {
        await using var cluster = await StartAsync(1);
        var http = cluster.Http(Token("submit@a"));
        foreach (var (method, space) in V1.Schedules.Descriptor.Methods.SelectMany(static method => new[] { (method, "a"), (method, "b") }))
        {
            var request = method.InputType.Parser.ParseJson($$"""{ "namespace": "{{space}}" }""");
            var code = await GrpcAsync(cluster, http, $"/swim.v1.Schedules/{method.Name}", request);
            Assert.Equal((method.Name, space == "b"), (method.Name, code == Denials[0]));
        }
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_certificate_opens_only_what_nodes_ask_of_each_other_and_only_under_its_own_ID()
    {
        await using var cluster = await StartAsync(1);
        const string Ping = "/swim.v1.Peer/Ping";
        Assert.Equal(
            "Exchange FindStranded GetLive GetReady GetSettled GetStarted Health ListWorkers Ping PushPull",
            string.Join(' ', await OpenToAsync(cluster, As(7, cluster.Http(null, First)))));
        var local = new V1.ListKeysRequest { Local = true };
        Assert.Equal("", await GrpcAsync(cluster, cluster.Http(null, First), "/swim.v1.Cluster/ListKeys", local));
        Assert.Equal("PERMISSION_DENIED", await GrpcAsync(cluster, As(8, cluster.Http(null, First)), Ping));
        Assert.Equal("PERMISSION_DENIED", await GrpcAsync(cluster, As(7, cluster.Http(Token())), Ping));
        Assert.Equal("CERTIFICATE_REFUSED", await GrpcAsync(cluster, As(7, cluster.Http(null, Second)), Ping));

        HttpClient As(ulong node, HttpClient http)
        {
            foreach (var header in Swim.Node.Transport.PeerStreams.IdentityOf(new NodeId(node), cluster[0].Parts.ClusterId))
                http.DefaultRequestHeaders.Add(header.Key, header.Value);
            return http;
        }
    }

    /// <summary>The code of the error; empty if there is none.</summary>
    internal static Task<string> GrpcAsync(ClosedCluster cluster, HttpClient http, string path, IMessage? message = null) =>
        GrpcAsync($"https://{cluster.Address()}", http, path, message);

    internal static async Task<string> GrpcAsync(string server, HttpClient http, string path, IMessage? message = null)
    {
        var bytes = message?.ToByteArray() ?? [];
        using var request = new HttpRequestMessage(HttpMethod.Post, server + path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content =
                new ByteArrayContent([0, 0, 0, 0, (byte)bytes.Length, .. bytes]) { Headers = { ContentType = new("application/grpc") } },
        };
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return response.Headers.TryGetValues("swim-error-bin", out var error)
            ? V1.Error.Parser.ParseFrom(
                Convert.FromBase64String(error.First().PadRight((error.First().Length + 3) / 4 * 4, '='))).Code : "";
    }

    private static async Task<string> HttpAsync(HttpClient http, RouteEndpoint route, string query = "")
    {
        var method = new HttpMethod(route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0]);
        using var request = new HttpRequestMessage(method, PathOf(route) + query);
        if (route.DisplayName == "SubmitWorkflow") request.Content = new StringContent(Echo, null, "application/yaml");
        using var response = await http.SendAsync(request);
        // A probe that is not there yet says so in plain text. The gate refuses in JSON.
        if (response is { StatusCode: HttpStatusCode.ServiceUnavailable, Content.Headers.ContentType.MediaType: "text/plain" }) return "";
        return response.IsSuccessStatusCode ? "" : $"{JsonNode.Parse(await response.Content.ReadAsStringAsync())!["code"]}";
    }

    private static async Task<SortedSet<string>> OpenToAsync(ClosedCluster cluster, HttpClient http)
    {
        var open = new SortedSet<string>();
        foreach (var route in Routes(cluster))
        {
            var isGrpc = route.DisplayName!.StartsWith("gRPC", StringComparison.Ordinal);
            if (!Denials.Contains(await (isGrpc ? GrpcAsync(cluster, http, PathOf(route)) : HttpAsync(http, route))))
                open.Add(ApiMethods.RuleOf(route).Name);
        }

        return open;
    }

    // The pages for browsers have their own tests.
    private static IEnumerable<RouteEndpoint> Routes(ClosedCluster cluster) =>
        cluster[0].Endpoints.OfType<RouteEndpoint>().Where(
            static route => route.RoutePattern.RawText is not ("/" or "/login" or "/logout"));

    private static string PathOf(RouteEndpoint route) =>
        "/" + Parameter().Replace(route.RoutePattern.RawText!.TrimStart('/'), new string('a', 32));

    [GeneratedRegex("{.*?}")]
    private static partial Regex Parameter();
}
