using System.Net;
using Swim.Node.Tests.Language;
using Swim.V1;
using Xunit;
using static Swim.Node.Tests.Methods.HandWorker;
using Kind = Swim.V1.DecisionCommand.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Methods;

[Collection(nameof(TwoNodes))]
[Trait("Speed", "Slow")]
public sealed class StepListTests(TwoNodes nodes)
{
    [Fact]
    public async Task Get_shows_the_steps_and_where_the_run_stands()
    {
        using var worker = await StartAsync(nodes);
        var large = $"\"{new string('x', 2_000)}\"";
        await worker.DecideAsync(new DecisionCommand(Call(1)) { Source = "\e[2JShop.cs:9" });
        await worker.SendAsync(new() { Token = (await worker.NextAssignmentAsync()).Token, OutputJson = large });
        await worker.DecideAsync(Wait(2, "approval"), new() { Kind = Kind.Status, Json = "\"charged\"" });
        await nodes.PrintAsync("signal", worker.Run, "aproval", "--namespace", worker.Name);

        var text = await UntilAsync(worker, "1 of 2 steps finished");
        Assert.Matches(@"\n1 +SUCCEEDED +1 +\S+Z .*Shop.cs:9 +charge\(n: 1\) -> ""x+…\n2 +WAITING .* event 'approval'\n", text);
        Assert.Contains("status \"charged\"\nwaits for step 2: event 'approval' (Shop.cs:17)\nsignals not received: 'aproval'\n", text);
        Assert.DoesNotContain('\e', text);
        Assert.Contains($"result {large}", await GetAsync(worker, "--step", "1"));
        var method = await JsonAsync(worker);
        Assert.Equal(("\"charged\"", """{"n":1}"""), (method.Status.StatusJson, method.Steps[0].Arguments.Json));
        Assert.Equal(("", large.Length), (method.Steps[0].Result.Json, method.Steps[0].Result.Bytes));
        Assert.Equal(2, Assert.Single((await JsonAsync(worker, "--open")).Steps).Step);

        await nodes.PrintAsync("signal", worker.Run, "approval", "--namespace", worker.Name);
        await worker.DecideAsync(new DecisionCommand { Kind = Kind.Return });
        Assert.Contains("2 of 2 steps finished", await GetAsync(worker, "--wait"));
    }

    [Fact]
    public async Task Many_steps_come_in_pages_from_the_command_and_over_HTTP()
    {
        using var worker = await StartAsync(nodes);
        await worker.DecideAsync([.. Enumerable.Range(1, 10_000).Select(static step => Wait(step, ""))]);
        Assert.Contains("use --from 101", await UntilAsync(worker, "waits for 9995 more"));
        var method = await JsonAsync(worker, "--from", "7000", "--limit", "1500");
        Assert.Equal(Enumerable.Range(7_000, 1_501), method.Steps.Select(static step => step.Step).Append(method.Next));

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{nodes.HttpPort}") };
        var path = $"/v1/workflows/{worker.Run}/steps?namespace={worker.Name}";
        var page = new ListStepsResponse();
        using var limit = new CancellationTokenSource(TwoNodes.Patience);

        // This is the other node, which may learn later that the decision is firm.
        while (page.StepCount == 0)
        {
            using var answer = await http.GetAsync($"{path}&from=9991&open=true", limit.Token);
            if (answer.StatusCode != HttpStatusCode.ServiceUnavailable)
                page = ListStepsResponse.Parser.ParseJson(await answer.Content.ReadAsStringAsync(limit.Token));
        }

        Assert.Equal((10, 0, 10_000), (page.Steps.Count, page.Next, page.OpenStepCount));
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync($"{path}&step=10001")).StatusCode);
        foreach (var wrong in new[] { "page_size=1001", "from=-1", "step=1&open=true" })
            Assert.Equal(HttpStatusCode.BadRequest, (await http.GetAsync($"{path}&{wrong}")).StatusCode);
    }

    [Theory]
    [InlineData("--step 0", "--step must be 1 or more")]
    [InlineData("--limit all", "is not a whole number")]
    [InlineData("--step 1 --wait", "--step cannot be combined")]
    [InlineData("--open --input", "--open filters the list")]
    [InlineData("--failed", "not the run of a workflow method")]
    public async Task Options_that_do_not_fit_are_refused_with_the_cause(string options, string cause)
    {
        var plain = await nodes.RunAsync("tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]");
        var (code, _, error) = await nodes.SwimAsync(["get", plain.WorkflowId, .. options.Split(' ')]);
        Assert.NotEqual(0, code);
        Assert.Contains(cause, error);
    }

    private Task<string> GetAsync(HandWorker worker, params string[] words) =>
        nodes.PrintAsync(["get", worker.Run, .. words, "--namespace", worker.Name]);

    private async Task<WorkflowMethod> JsonAsync(HandWorker worker, params string[] words) =>
        Workflow.Parser.ParseJson(await GetAsync(worker, [.. words, "-o", "json"])).Method;

    private async Task<string> UntilAsync(HandWorker worker, string part)
    {
        using var limit = new CancellationTokenSource(TwoNodes.Patience);
        while (true)
        {
            var text = await GetAsync(worker);
            if (text.Contains(part, StringComparison.Ordinal)) return text.ReplaceLineEndings("\n");
            await Task.Delay(20, limit.Token);
        }
    }
}
