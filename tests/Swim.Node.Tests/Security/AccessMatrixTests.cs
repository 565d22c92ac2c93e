using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Web.Actions;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>
/// Calls every HTTP route, RPC and dashboard action as each kind of user, under each way of hosting. The expectations are written out here,
/// apart from the tables under test.
/// </summary>
[Trait("Speed", "Long")]
public sealed partial class AccessMatrixTests
{
    private const string Namespace = "team", LoginField = "name=\"token\"";
    private const string OfSubmit = "read enqueue retry signal cancel reschedule pause rollback schedules";
    private const string OfOperators = "read retry signal cancel reschedule pause rollback schedules delete pools cluster admin";
    private const string Everything = $"{OfOperators} enqueue";
    private const int TriesMax = 4;
    private static readonly string Id = new('a', 32);

    // What each method needs. The others need "read". No run waits for an approval here, so answering one counts as a signal.
    private static readonly (string Right, string Methods, string Actions)[] Needs =
    [
        ("enqueue", "SubmitWorkflow SubmitWorkflows EnqueueJob EnqueueJobs CreateSchedule", "submit"),
        ("retry", "RetryWorkflow", "retry"),
        ("signal", "SignalWorkflow DiscardSignal", "approve reject signal discard"),
        ("cancel", "CancelWorkflow CancelByKey CancelKeepingEffects", "cancel force-cancel"),
        ("reschedule", "RescheduleWorkflow", "run-now"),
        ("pause", "PauseWorkflow ResumeWorkflow", "pause resume"),
        ("rollback", "RollbackWorkflow WaiveEffects", "rollback waive"),
        ("schedules", "SetScheduleCron PauseSchedule ResumeSchedule DeleteSchedule TriggerSchedule BackfillSchedule",
            "pause-schedule resume-schedule trigger"),
        ("delete", "DeleteWorkflow", "delete"),
        ("pools", "PausePool ResumePool CloseBreaker", "pause-pool resume-pool change-rate close-breaker"),
        ("cluster", "Drain Leave Elect RemoveMember ResumeCluster RaiseLevel EraseDeleted", "remove-member"),
        ("admin", "InstallKey UseKey RemoveKey RevokeToken Backup SetNamespace", ""),
    ];

    private static readonly (string Grants, string Rights)[] Users =
    [
        ("none", ""),
        ("read", "read"),
        ("read approve", "read"),
        .. "enqueue retry signal cancel reschedule pause rollback schedules delete pools".Split(' ')
            .Select(static action => ($"read {action}", $"read {action}")),
        ("submit", OfSubmit),
        ("submit no-enqueue", OfSubmit.Replace(" enqueue", "")),
        ($"read@{Namespace} retry", "read retry"),
        ($"operate@{Namespace}", $"{OfSubmit} delete pools"),
        ("operate", $"{OfSubmit} delete pools cluster"),
        ("admin no-enqueue", OfOperators),
        ("admin", Everything),
    ];

    public static TheoryData<SiteHosting> Hostings => [.. Enum.GetValues<SiteHosting>()];

    private static IEnumerable<ApiMethod> MethodsOfUsers =>
        ApiMethods.All.Where(static method => method.Audience is Audience.Users or Audience.UsersAndNodes);

    private static IEnumerable<string> ActionNames => typeof(PageAction).GetFields().Select(static member => member.GetValue(null))
        .OfType<PageAction>().Select(static action => action.Name).Append("submit");

    [Theory]
    [MemberData(nameof(Hostings))]
    [Trait("Runs", "Always")]
    public async Task MapSwim_allows_each_user_exactly_the_rights_that_the_application_names(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, static app =>
        {
            MappedSite.MapWithRights(app);
            app.MapSwim("/policy").RequireAuthorization("operators");
            app.MapSwim("/changes", changePolicy: "operators").RequireAuthorization(static policy => policy.RequireClaim("group"));
            app.MapSwim("/open").AllowAnonymous();
        });
        var (stranger, customer) = (site.As(), site.As("name=cy"));
        var (staff, @operator) = (site.As("name=sam", "group=staff"), site.As("name=oz", "group=operators"));

        foreach (var (grants, rights) in Users) await AssertSiteAsync(grants, site.With(grants), "/swim/", rights);
        foreach (var path in new[] { "/swim/", "/policy/", "/changes/" })
        {
            await AssertSiteAsync("stranger", stranger, path, "");
            await AssertSiteAsync("customer", customer, path, "");
        }

        await AssertSiteAsync("staff", staff, "/policy/", "");
        await AssertSiteAsync("staff", staff, "/changes/", "read");
        await AssertSiteAsync("operator", @operator, "/policy/", OfOperators);
        await AssertSiteAsync("operator", @operator, "/changes/", OfOperators);
        await AssertSiteAsync("stranger", stranger, "/open/", Everything);
    }

    [Fact]
    public async Task The_token_of_an_application_limits_its_users_too()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.ClientWithToken, MappedSite.MapWithRights, "read retry cancel");

        await AssertSiteAsync("admin", site.With("admin"), "/swim/", "read retry cancel");
        await AssertSiteAsync("support", site.With("read retry delete"), "/swim/", "read retry");
    }

    [Fact]
    public async Task The_ports_of_a_node_allow_each_token_exactly_its_grants()
    {
        await using var cluster = await StartAsync(1);

        await AssertSiteAsync("stranger", cluster.Http(), "/", "");
        await AssertGrpcAsync("stranger", cluster, cluster.Http(), "");
        foreach (var (grants, rights) in Users) await AssertSiteAsync(grants, cluster.Http(Token(grants)), "/", rights);
        // These calls come last, because they drain the node.
        foreach (var (grants, rights) in Users) await AssertGrpcAsync(grants, cluster, cluster.Http(Token(grants)), rights);
    }

    [Fact]
    public async Task The_ports_of_an_application_with_default_settings_allow_a_stranger_nothing()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedByDefault, static _ => { });
        var node = await site.NodeAsync();
        var ports = node.FindMember(node.Self)!.Meta;

        foreach (var scheme in new[] { "http", "https" })
        {
            using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
            (handler.SslOptions.CertificateChainPolicy = Client.Security.NodeCertificateCheck.OfflinePolicy()).CustomTrustStore
                .Add(node.Security!.Tls.Trust.Primary.Root);
            using var http = new HttpClient(handler) { BaseAddress = new($"{scheme}://127.0.0.1:{ports.HttpPort}") };
            await AssertSiteAsync(scheme, http, "/", "");
            foreach (var method in ApiMethods.All)
                Assert.True(IsDenial(await RoleTests.GrpcAsync($"{scheme}://127.0.0.1:{ports.GrpcPort}", http, method.Path)), method.Path);
        }
    }

    [Fact]
    public async Task The_ports_of_a_standalone_node_on_loopback_allow_everything()
    {
        await using var cluster = await StartAsync(1, static node => node with { Tls = null, KeysFile = null });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false })
        {
            BaseAddress = new($"http://127.0.0.1:{cluster[0].HttpPort}"),
        };

        await AssertSiteAsync("stranger", http, "/", Everything);
        await AssertGrpcAsync("stranger", cluster, http, Everything);
    }

    private static bool IsDenial(string code) => code is "PERMISSION_DENIED" or "TOKEN_REQUIRED" or "TLS_REQUIRED" or "TOKEN_INVALID";

    private static string NeedOfMethod(string name) =>
        Needs.SingleOrDefault(need => need.Methods.Split(' ').Contains(name)).Right ?? "read";

    private static string NeedOfAction(string name) => Needs.Single(need => need.Actions.Split(' ').Contains(name)).Right;

    private static async Task AssertSiteAsync(string user, HttpClient http, string root, string rights)
    {
        var wrong = new List<string>();
        foreach (var route in ApiMethods.RoutesOf(static _ => throw new InvalidOperationException()))
        {
            var method = ApiMethods.Named(route.Rule.Name);
            var takesNamespace = method.Descriptor.InputType.FindFieldByName("namespace") is not null;
            var query = (takesNamespace ? $"?namespace={Namespace}" : "") + (route.Rule.Name == "SignalWorkflow" ? "&name=go" : "");
            var json = route.Rule.Name == "EnqueueJobs" ? """{ "jobs": [] }""" : "{}";
            using var content = route.TakesEntries || route.TakesMessage ? new StringContent(json, null, "application/json")
                : route.TakesDocument ? new StringContent(Echo, null, "application/yaml") : null;
            var path = Parameter().Replace(route.Pattern[1..], Id) + query;
            await CheckAsync($"{route.Method} {route.Pattern}", NeedOfMethod(route.Rule.Name), new(route.Method), path, content);
        }

        foreach (var path in new[] { "openapi.json", $"?namespace={Namespace}" })
            await CheckAsync($"GET {path}", "read", HttpMethod.Get, path, content: null);
        foreach (var action in ActionNames)
        {
            var view = action == "submit" ? "&view=submit" : "";
            var target = action is "approve" or "reject" ? $"{Id}:approval" : Id;
            using var form =
                new FormUrlEncodedContent([new("action", action), new("target", target), new("event", "go"), new("document", Echo)]);
            await CheckAsync($"the action {action}", NeedOfAction(action), HttpMethod.Post, $"?namespace={Namespace}{view}", form);
        }

        Assert.True(wrong.Count == 0, $"As '{user}' under {root}:\n{string.Join('\n', wrong)}");

        async Task CheckAsync(string what, string need, HttpMethod method, string path, HttpContent? content)
        {
            using var response = await SendUntilAnsweredAsync(http, method, root + path, content);
            var isDenied = response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                || (await response.Content.ReadAsStringAsync()).Contains(LoginField, StringComparison.Ordinal);
            var isBroken = response.StatusCode is HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests;
            if (isBroken || isDenied == rights.Split(' ').Contains(need)) wrong.Add($"{what} returned {response.StatusCode}");
        }
    }

    // An application waits only ten seconds for its node, and a timeout on a busy machine says nothing about the user's rights.
    private static async Task<HttpResponseMessage> SendUntilAnsweredAsync(
        HttpClient http, HttpMethod method, string address, HttpContent? content)
    {
        for (var tries = 1; ; tries++)
        {
            var response = await http.SendAsync(new(method, address) { Content = content });
            if (response.StatusCode != HttpStatusCode.GatewayTimeout) return response;
            response.Dispose();
            Assert.True(tries < TriesMax, $"{method} {address} timed out {tries} times.");
        }
    }

    private static async Task AssertGrpcAsync(string user, ClosedCluster cluster, HttpClient http, string rights)
    {
        var wrong = new List<string>();
        foreach (var method in MethodsOfUsers)
        {
            var request = method.Descriptor.InputType.Parser.ParseFrom([]);
            method.Descriptor.InputType.FindFieldByName("namespace")?.Accessor.SetValue(request, Namespace);
            if (request is V1.SignalWorkflowRequest signal) (signal.WorkflowId, signal.Name) = (Id, "go");
            var code = await RoleTests.GrpcAsync($"{http.BaseAddress!.Scheme}://{cluster.Address()}", http, method.Path, request);
            // A key that is missing from the request is rejected with the same code as a caller that lacks the role.
            if (method.Rule.Name == "InstallKey" && rights.Contains("admin", StringComparison.Ordinal)) continue;
            if (IsDenial(code) == rights.Split(' ').Contains(NeedOfMethod(method.Rule.Name))) wrong.Add($"{method.Path} returned '{code}'");
        }

        Assert.True(wrong.Count == 0, $"As '{user}':\n{string.Join('\n', wrong)}");
    }

    [GeneratedRegex("{.*?}")]
    private static partial Regex Parameter();
}
