using System.Text.Json;
using Swim.V1;
using Xunit;
using static Swim.Client.Tests.Names.NameSamples;
using static Swim.Client.Tests.Names.NodeFixture;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Names;

/// <summary>A name selects its own object, and no lookalike, in the dashboard, over HTTP and in the CLI.</summary>
public sealed class NamePropertyTests(NodeFixture node) : IClassFixture<NodeFixture>
{
    private const string Waiting = "tasks: [{ id: a, wait_for: { event: go } }]";

    private SwimClient Client => node.Client;

    [Fact]
    [Trait("Speed", "Long")]
    public Task Schedule_actions_reach_only_the_named_schedule() => NameSamples.Schedules.ForAllAsync(1, async name =>
    {
        var space = NewNamespace();
        foreach (var one in WithLookalikes(name))
            await Client.CreateScheduleAsync(new() { Namespace = space, Name = one, Cron = "@never", Document = Waiting });
        var page = await node.GetAsync($"?view=schedules&namespace={space}");
        Func<Task>[] pauses =
        [
            () => node.ClickAsync(page, "pause-schedule", name),
            () => node.PostAsync($"{Route("/v1/schedules/{name}/pause", "name", name)}namespace={space}"),
            () => node.CliAsync(["schedule", "pause", "--namespace", space, "--", name]),
        ];
        foreach (var pause in pauses)
        {
            await pause();
            var all = await Client.ListSchedulesAsync(new() { Namespace = space });
            Assert.Equal(name, Assert.Single(all.Schedules, static one => one.Paused).Name);
            await Client.ResumeScheduleAsync(new() { Namespace = space, Name = name });
        }

        await node.ClickAsync(page, "trigger", name);
        var run = Assert.Single((await Client.ListAsync(new() { Namespace = space })).Workflows);
        Assert.Equal(name, run.Labels["schedule"]);
        var details = await node.GetAsync(LinkIn(page, ("schedule", name)));
        Assert.Contains(run.WorkflowId, await node.GetAsync(LinkIn(details, ("label", $"schedule={name}"))));
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Keys_select_only_their_own_runs() => Texts.ForAllAsync(2, async key =>
    {
        var space = NewNamespace();
        var ids = await SubmitAsync(key, one =>
            new() { Namespace = space, Document = Waiting, IdempotencyKey = one, IfKeyExists = IfKeyExists.Replace });

        AssertOnlyFirst(ids, await node.GetAsync(LinkIn(await node.GetAsync($"?namespace={space}"), ("key", key))));
        AssertOnlyFirst(ids, await node.GetAsync($"?namespace={space}&q={Escape(key)}"));
        AssertOnlyFirst(ids, await node.GetAsync($"?namespace={space}&search={Escape(key)}"));
        AssertOnlyFirst(ids, await node.GetAsync($"/v1/find?namespace={space}&key={Escape(key)}"));
        AssertOnlyFirst(ids, await node.CliAsync(["get", "--namespace", space, $"--key={key}"]));
        AssertOnlyFirst(ids, await node.CliAsync(["bulk", "cancel", "--namespace", space, $"--key={key}"]));
        AssertOnlyFirst(ids, await node.CliAsync(["cancel", "--namespace", space, $"--key={key}"]));

        space = NewNamespace();
        ids = await SubmitAsync(key, one => new() { Namespace = space, Document = Waiting, IdempotencyKey = one });
        using var form = new FormUrlEncodedContent([new("action", "submit"), new("document", Waiting), new("key", Typed(key))]);
        AssertOnlyFirst(ids, await node.PostAsync($"?view=submit&namespace={space}", form));
        AssertOnlyFirst(ids, await node.CliAsync(["submit", "-", "--namespace", space, $"--key={key}"], Waiting));
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Namespaces_stay_apart() => Texts.ForAllAsync(3, async space =>
    {
        const string Group = "tasks: [{ id: g, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }]";
        var ids = await SubmitAsync(space, one => new() { Namespace = one, Document = Group });

        var page = await node.GetAsync($"?namespace={Escape(Typed(space))}");
        AssertOnlyFirst(ids, page);
        AssertOnlyFirst(ids, await node.ResubmitAsync(page, "inline"));
        AssertOnlyFirst(ids, await node.ResubmitAsync(page, "filter"));
        AssertOnlyFirst(ids, await node.GetAsync(LinkIn(page, ("run", ids[0]))));
        AssertOnlyFirst(ids, await node.GetAsync($"/v1/workflows?namespace={Escape(space)}"));
        AssertOnlyFirst(ids, await node.CliAsync(["list", "-o", "json", $"--namespace={space}"]));

        var child = (await Client.WaitAsync(ids[0], space)).Tasks[0].ChildId;
        var output = await node.CliAsync(["get", ids[0], $"--namespace={space}"]);
        var suggested = output.Split("inside g: swim ")[1].Split(Environment.NewLine)[0];
        Assert.Contains(child, await node.CliAsync([.. ShellWords.Split(suggested)]));

        await node.PostAsync($"{Route("/v1/namespaces/{name}", "name", space)}max_workflows=77");
        Assert.Equal(space, Assert.Single((await Client.ListNamespacesAsync(new())).Namespaces).Name);
        await node.CliAsync(["namespace", "set", "--", space]);
        Assert.Empty((await Client.ListNamespacesAsync(new())).Namespaces);

        if (space is "." or "..") return;
        using var document = new StringContent(Waiting, null, "application/yaml");
        using var created = await node.Http.PostAsync($"/teams/{Escape(space)}/v1/workflows", document);
        Assert.Equal(space, Workflow.Parser.ParseJson(await node.GetAsync(created.Headers.Location!.OriginalString)).Namespace);
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Events_reach_only_the_task_that_waits_for_them() => Texts.ForAllAsync(4, async name =>
    {
        var events = WithLookalikes(name);
        var document = Json(new { tasks = events.Select(static (one, i) => new { id = $"t{i}", wait_for = new { @event = one } }) });
        Func<string, Task>[] senders =
        [
            async id => await node.ClickAsync(await node.GetAsync($"?run={id}"), "approve", name),
            async id => await node.ClickAsync(await node.GetAsync($"?run={id}"), "signal", name),
            id => node.PostAsync($"/v1/workflows/{id}/signal?name={Escape(name)}"),
            id => node.CliAsync(["signal", id, "--", name]),
            id => node.CliAsync(["approve", id, $"--event={name}"]),
        ];
        foreach (var send in senders)
        {
            var run = await Client.StartAsync(document);
            await UntilAsync(run, static state => state.Tasks.All(static task => task.State == TaskState.Running));
            await send(run.Id);
            var signaled = await UntilAsync(run, static state => state.Tasks.Any(static task => task.State == TaskState.Succeeded));
            Assert.Equal("t0", Assert.Single(signaled.Tasks, static task => task.State == TaskState.Succeeded).Id);
        }
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Labels_headers_and_workflow_names_arrive_unchanged() => Texts.ForAllAsync(5, async text =>
    {
        var space = NewNamespace();
        var label = Json(new { tag = text });
        var ids = await SubmitAsync(text, one => new() { Namespace = space, Document = Waiting, Labels = { ["tag"] = one } });
        var page = await node.GetAsync(LinkIn(await node.GetAsync($"?namespace={space}"), ("label", $"tag={text}")));
        AssertOnlyFirst(ids, page);
        AssertOnlyFirst(ids, await node.ResubmitAsync(page, "filter"));
        AssertOnlyFirst(ids, await node.GetAsync($"/v1/workflows?namespace={space}&labels=tag={Escape(text)}"));
        AssertOnlyFirst(ids, await node.CliAsync(["bulk", "cancel", "--namespace", space, "--label", label]));

        var name = text[..Math.Min(text.Length, 64)].PadRight(128, '報');
        var headers = new Dictionary<string, string> { [name] = text };
        var document = Json(new { name, tasks = new[] { new { id = "a", wait_for = new { @event = "go" } } } });
        ids[0] = (await node.CliAsync(["submit", "-", "--namespace", space, "--label", label, "--header", Json(headers)], document)).Trim();
        Assert.Equal(text, (await Client.GetAsync(ids[0], space)).Labels["tag"]);
        var input = GetInputResponse.Parser.ParseJson(await node.GetAsync($"/v1/workflows/{ids[0]}/input?namespace={space}"));
        Assert.Equal(headers, input.Headers.ToDictionary());
        Assert.Contains(ids[0], await node.GetAsync($"?namespace={space}&q={Escape(name)}"));
        AssertOnlyFirst(ids, await node.GetAsync($"/v1/workflows?namespace={space}&name_prefix={Escape(name)}"));
        AssertOnlyFirst(ids, await node.CliAsync(["bulk", "cancel", "--namespace", space, $"--name={name}"]));
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Task_paths_select_only_their_own_task() => Identifiers.ForAllAsync(6, async name =>
    {
        var names = WithLookalikes(name);
        var outputs = names.Select(static (_, index) => $"output-of-{index}").ToArray();
        var tasks = names.Zip(outputs, static (id, value) => new { id, tool = "builtin:echo", arguments = new { value } });
        var run = (await Client.RunAsync(new() { Document = Json(new { tasks = new[] { new { id = name, tasks } } }) })).WorkflowId;
        var path = $"{name}/{name}";

        AssertOnlyFirst(outputs, await node.GetAsync($"/v1/workflows/{run}/logs?task_id={Escape(path)}"));
        AssertOnlyFirst(outputs, await node.CliAsync(["logs", run, "--", path]));
        AssertOnlyFirst(outputs, await node.CliAsync(["get", run, $"--task={path}"]));
        var page = await node.GetAsync(LinkIn(await node.GetAsync($"?run={run}&tab=history"), ("task", path)));
        await node.ClickAsync(page, "retry", path);
        var child = await Client.GetAsync((await Client.WaitAsync(run)).Tasks[0].ChildId);
        Assert.Equal(name, Assert.Single(child.Tasks, static task => task.Generation > 0).Id);
    });

    [Fact]
    [Trait("Speed", "Long")]
    public Task Pools_and_handlers_select_only_their_own_workers_and_failures() => Identifiers.ForAllAsync(7, async name =>
    {
        var space = NewNamespace();
        using var worker = node.CreateWorker(WithLookalikes(name).Select(static one => $"{one}:{one}"));
        await worker.StartAsync();
        var ids = await SubmitAsync(name, one =>
            new() { Namespace = space, Document = Json(new { tasks = new[] { new { id = "a", tool = $"{one}:{one}" } } }) });
        foreach (var id in ids) await Client.WaitAsync(id, space);

        AssertOnlyFirst(ids, await node.GetAsync($"/v1/workflows?namespace={space}&failed_tool={name}:{name}"));
        var failures = await node.GetAsync(LinkIn(await node.GetAsync($"?namespace={space}"), ("tool", $"{name}:{name}")));
        AssertOnlyFirst([.. ids.Select(static id => $"run-{id}")], failures);
        string[] lists = [await node.GetAsync($"/v1/workers?pool={name}"), await node.CliAsync(["workers", "-o", "json", "--", name])];
        foreach (var list in lists)
            Assert.Equal([name], ListWorkersResponse.Parser.ParseJson(list).Groups.Select(static group => group.Pool).Distinct());
        await worker.StopAsync();
    });

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_dashboard_ignores_spaces_around_typed_text()
    {
        var space = NewNamespace();
        var ids = await SubmitAsync("order-7", one => new()
        {
            Namespace = space,
            Document = Waiting,
            IdempotencyKey = one,
            IfKeyExists = IfKeyExists.Replace,
            Labels = { ["tag"] = one },
        });
        string[] filters = ["q=+order-7+", "search=+order-7+", "key=+order-7+", "label=+tag=order-7+"];
        foreach (var filter in filters) AssertOnlyFirst(ids, await node.GetAsync($"?namespace=+{space}+&{filter}"));

        var run = (await Client.SubmitAsync(new() { Namespace = space, Document = Waiting, IdempotencyKey = "once" })).WorkflowId;
        using var submit = new FormUrlEncodedContent([new("action", "submit"), new("document", Waiting), new("key", " once ")]);
        Assert.Contains(run, await node.PostAsync($"?view=submit&namespace={space}", submit));

        using var signal = new FormUrlEncodedContent([new("action", "signal"), new("target", run), new("event", "go ")]);
        await node.PostAsync($"?run={run}&namespace={space}", signal);
        Assert.Equal(WorkflowState.Succeeded, (await Client.WaitAsync(run, space).WaitAsync(TimeSpan.FromSeconds(60))).State);
    }

    [Theory]
    [Trait("Speed", "Long")]
    [InlineData("-eu/1:%2F #é")]
    [InlineData("..")]
    public async Task A_member_is_found_by_its_name(string name)
    {
        var member = new NodeFixture { Name = name };
        await member.InitializeAsync();
        try
        {
            using var removal = await member.Http.PostAsync(Route("/v1/cluster/members/{member}/remove", "member", name), null);
            Assert.Contains("MEMBER_NOT_DEAD", await removal.Content.ReadAsStringAsync());
            Assert.Contains((await member.Client.StatusAsync()).NodeId, await member.CliAsync(["members", "--", name]));
        }
        finally
        {
            await member.DisposeAsync();
        }
    }

    private static string NewNamespace() => Guid.NewGuid().ToString("N");

    private static string Escape(string name) => Uri.EscapeDataString(name);

    private static string Json(object value) => JsonSerializer.Serialize(value);

    // The result ends where another query parameter can follow.
    private static string Route(string pattern, string field, string name) => name is "." or ".."
        ? $"{pattern.Replace($"{{{field}}}", "-")}?{field}={name}&"
        : $"{pattern.Replace($"{{{field}}}", Escape(name))}?";

    private static void AssertOnlyFirst(string[] candidates, string text) => Assert.Equal([candidates[0]], candidates.Where(text.Contains));

    private static async Task<Workflow> UntilAsync(WorkflowHandle run, Func<Workflow, bool> condition)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            var state = await run.StatusAsync(timeout.Token);
            if (condition(state)) return state;
            await Task.Delay(10, timeout.Token);
        }
    }

    private Task<string[]> SubmitAsync(string name, Func<string, SubmitWorkflowRequest> requestOf) =>
        Task.WhenAll(WithLookalikes(name).Select(async one => (await Client.SubmitAsync(requestOf(one))).WorkflowId));
}
