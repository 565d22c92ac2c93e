using System.IO.Pipelines;
using System.Net;
using Swim.Cli;
using Swim.Client.Security;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class LoginTests
{
    [Fact]
    [Trait("Needs", "Linux")]
    public async Task Who_reads_the_keys_is_admin_and_a_user_needs_only_a_token()
    {
        await using var cluster = await StartAsync(1, static options => options with { KeysFile = null });
        await File.WriteAllTextAsync(cluster.Folder["n0/address"], $"{cluster.Address()}");
        await File.WriteAllTextAsync(cluster.Folder["echo.yaml"], Echo);
        var (admin, user) = (("SWIM_DATA", cluster.Folder["n0"]), ("HOME", cluster.Folder.Path));
        Assert.Matches("tls +on", await SwimAsync(admin, 0, "status"));
        Assert.Equal("ready", await SwimAsync(admin, 0, "health", "--local"));
        Assert.Contains("'swim login'", await SwimAsync(user, 2, "members", "-s", $"{cluster.Address()}"));
        Assert.Contains("There are no keys", await SwimAsync(user, 2, "token", "join"));
        Assert.Contains("1s to 366d", await SwimAsync(admin, 2, "token", "join", "--for", "400d"));
        Assert.Contains("is a join token", await SwimAsync(user, 2, "login", await SwimAsync(admin, 0, "token", "join")));

        var token = await SwimAsync(admin, 0, "token", "user", "ada", "--may", "submit@a");
        Assert.Contains("'swimu_...'", await SwimAsync(user, 2, "status", token, "-s", $"{cluster.Address()}"));
        Assert.Contains("as ada", await SwimAsync(user, 0, "login", token.Insert(70, "\r\n ")));
        await SwimAsync(user, 0, "run", cluster.Folder["echo.yaml"], "--namespace", "a");
        Assert.Contains("submitted by ada", await SwimAsync(user, 0, "get", "@latest", "--namespace", "a"));
        Assert.Contains("namespace 'default'", await SwimAsync(("SWIM_TOKEN", token), 2, "list"));
        Assert.Equal((await File.ReadAllTextAsync(cluster.Folder["n0/ca.pem"])).Trim(), await SwimAsync(user, 0, "ca"));
        Assert.DoesNotContain("swimu_", await SwimAsync(user, 0, "context", "list", "-o", "json"));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(cluster.Folder[".config/swim/contexts.json"]).UnixFileMode);
        await SwimAsync(admin, 0, "token", "revoke", token);
        Assert.Contains("TOKEN_REVOKED", await SwimAsync(user, 2, "members"));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_backup_uses_the_keys_if_the_saved_token_is_not_an_administrators()
    {
        await using var cluster = await StartAsync(1);
        var (home, keys, file) = (("HOME", cluster.Folder.Path), ("SWIM_KEYS_FILE", cluster.Folder["keys0"]), cluster.Folder["b.swimb"]);
        await SwimAsync(home, 0, "login", Token("submit@a"), "-s", $"{cluster.Address()}");

        Assert.Contains("PERMISSION_DENIED", await SwimAsync(home, 2, "backup", file));
        Assert.Contains("PERMISSION_DENIED", await SwimAsync([home, keys], 2, "list"));
        await SwimAsync([home, keys], 0, "backup", file);

        Assert.True(File.Exists(file));
    }

    [Fact]
    public async Task Logs_need_no_task_for_a_job_or_a_workflow_with_one_task()
    {
        await using var cluster = await StartAsync(1);
        var (client, token, server) = (cluster.Client(Token()), ("SWIM_TOKEN", Token()), $"{cluster.Address()}");

        Assert.Contains("only-output", await SwimAsync(token, 0, "logs", await RunAsync("only"), "-s", server));
        Assert.Contains("swim-job-output", await SwimAsync(token, 0, "logs", await RunAsync("delay", "swim-job"), "-s", server));
        Assert.Contains("Give a TASK: a, b.", await SwimAsync(token, 2, "logs", await RunAsync("a", "b"), "-s", server));

        async Task<string> RunAsync(params string[] ids)
        {
            var tasks = ids.Select(static id => $"  - {{ id: {id}, tool: 'builtin:echo', arguments: {{ value: {id}-output }} }}\n");
            return (await client.RunAsync(new() { Document = $"name: w\ntasks:\n{string.Concat(tasks)}" })).WorkflowId;
        }
    }

    [Fact]
    public async Task A_health_check_needs_no_token_and_no_role()
    {
        await using var cluster = await StartAsync(1);
        foreach (var token in new[] { "", Token("serve=shop") })
            Assert.Equal("ready", await SwimAsync(("SWIM_TOKEN", token), 0, "health", "-s", $"{cluster.Address()}"));
        // Its seed is of another cluster, so it never joins.
        await cluster.StartNodeAsync(1, static options => options with { Cluster = "other" });
        Assert.Empty(await SwimAsync(("SWIM_TOKEN", ""), 3, "health", "-s", $"{cluster.Address(1)}"));
    }

    [Fact]
    public async Task A_browser_gets_a_cookie_with_the_grants_of_its_token_that_other_sites_cannot_use()
    {
        await using var cluster = await StartAsync(1);
        var (browser, token) = (cluster.Http(), Unsigned("submit@a"));
        var id = (await cluster.Client(Token()).SubmitAsync(new() { Document = Echo, Namespace = "a" })).WorkflowId;
        Assert.Contains("Log in", await browser.GetStringAsync("/"));
        Assert.Contains("Log in", await browser.GetStringAsync("/login"));
        Assert.Equal(HttpStatusCode.Forbidden, (await LoginAsync(Second.Sign(token))).StatusCode);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await LoginAsync(new string('a', 5_000))).StatusCode);
        var cookie = (await LoginAsync(First.Sign(token))).Headers.GetValues("Set-Cookie").Single();
        Assert.Matches("^__Host-swim=.*; path=/; secure; samesite=lax; httponly$", cookie);
        var copy = ClusterToken.Read(cookie.Split('=', ';')[1])!;
        Assert.True(copy.Id == token.Id && copy.Expires <= DateTimeOffset.UtcNow.AddHours(12));
        Assert.Contains($"?run={id}", await browser.GetStringAsync("/"));
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync("/?namespace=b")).StatusCode);

        using var foreign = new HttpRequestMessage(HttpMethod.Post, $"/v1/workflows/{id}/cancel?namespace=a");
        foreign.Headers.Add("Origin", "https://other.example");
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.SendAsync(foreign)).StatusCode);
        Assert.Equal("TOKEN_REQUIRED", await RoleTests.GrpcAsync(cluster, browser, "/swim.v1.Cluster/GetStatus"));
        await browser.PostAsync("/logout", null);
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync("/metrics")).StatusCode);

        Task<HttpResponseMessage> LoginAsync(string text) => browser.PostAsync("/login", new FormUrlEncodedContent([new("token", text)]));
    }

    [Fact]
    public async Task The_local_page_asks_with_the_token_and_only_for_who_knows_its_path()
    {
        await using var cluster = await StartAsync(1);
        var id = (await cluster.Client(Token()).SubmitAsync(new() { Document = Echo, Namespace = "a" })).WorkflowId;
        var (pipe, browser, token) = (new Pipe(), cluster.Http(), Token("read@a"));
        using var end = new CancellationTokenSource(AtMost);
        var output = new StreamWriter(pipe.Writer.AsStream());
        var terminal = new Terminal(() => Stream.Null, output, output, name => name == "SWIM_TOKEN" ? token : null);
        var serving = CommandLine.RunAsync(["ui", "-s", $"{cluster.Address()}"], terminal, end.Token);
        var url = (await new StreamReader(pipe.Reader.AsStream()).ReadLineAsync(end.Token))!;

        Assert.Contains(id, await browser.GetStringAsync(url));
        Assert.Contains("builtin:echo", await browser.GetStringAsync($"{url}v1/workflows/{id}?namespace=a"));
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync($"{url}?namespace=b")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await browser.GetAsync(new Uri(new Uri(url), "/"))).StatusCode);
        await end.CancelAsync();
        Assert.Equal(0, await serving);
    }

    // What it printed: its result, or its error.
    private static Task<string> SwimAsync((string Name, string Value) variable, int exit, params string[] args) =>
        SwimAsync([variable], exit, args);

    private static async Task<string> SwimAsync((string Name, string Value)[] variables, int exit, params string[] args)
    {
        using StringWriter output = new(), error = new();
        var terminal = new Terminal(() => Stream.Null, output, error, name => variables.FirstOrDefault(entry => entry.Name == name).Value);
        Assert.True(await CommandLine.RunAsync(args, terminal, default) == exit, $"{args[0]}: {error}");
        return (exit == 0 ? output : error).ToString().Trim();
    }
}
