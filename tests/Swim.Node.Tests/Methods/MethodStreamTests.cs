using Swim.Node.Tests.Language;
using Swim.V1;
using Xunit;
using static Swim.Node.Tests.Methods.HandWorker;
using Kind = Swim.V1.DecisionCommand.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Methods;

[Collection(nameof(TwoNodes))]
[Trait("Speed", "Slow")]
public sealed class MethodStreamTests(TwoNodes nodes)
{
    private static readonly Dictionary<string, Func<DecisionCommand[]>> Faults = new()
    {
        ["json:"] = static () => [Call(1, "{")],
        ["$INPUT.n"] = static () => [Call(1), Call(2, "{}")],
        ["names document 3"] = static () => [new(Call(1)) { Document = 3 }],
        ["numbered from 1"] = static () => [Call(-1)],
        ["kind 257"] = static () => [new(Call(1)) { Kind = (Kind)257 }],
        ["Its name must"] = static () => [new(Call(1)) { Name = new string('ü', 600) }],
        ["name of an event"] = static () => [Wait(1, "two\nlines")],
        ["Its deadline"] = static () => [new(Wait(1, "")) { DeadlineUnixMs = long.MaxValue }],
        ["32768 are allowed"] = static () => [new(Call(0, InputOf(32 << 10))) { Kind = Kind.Status }],
        ["await some calls"] = static () => [.. Enumerable.Range(1, 100).Select(static step => Call(step, InputOf(32 << 10)))],
    };

    public static TheoryData<string> FaultWords => [.. Faults.Keys];

    [Theory]
    [MemberData(nameof(FaultWords))]
    [Trait("Speed", "Long")]
    public async Task A_faulty_answer_blocks_the_run_and_names_its_line(string words)
    {
        using var worker = await StartAsync(nodes);
        var status = new GetWorkflowStatusResponse();

        // On a slow machine the next attempt may begin before the status is read.
        while (status.BlockedCode.Length == 0)
        {
            await worker.DecideAsync(Faults[words]());
            await worker.NextAsync(static message => message.Release);
            status = await StatusAsync(worker);
        }

        Assert.Contains("at Shop.cs:17 was refused", status.BlockedMessage);
        Assert.Contains(words, status.BlockedMessage);
        Assert.Equal(0, status.StepCount);
    }

    [Fact]
    public async Task A_list_with_an_excluded_grant_blocks_the_run()
    {
        using var worker = await StartAsync(nodes);
        var status = new GetWorkflowStatusResponse();
        worker.Grants.Add("shell:exec");

        while (status.BlockedCode.Length == 0)
        {
            await worker.DecideAsync(Call(1));
            await worker.NextAsync(static message => message.Release);
            status = await StatusAsync(worker);
        }

        Assert.Contains("Grants can't contain 'shell:exec'", status.BlockedMessage);
        Assert.Equal(0, status.StepCount);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_worker_reads_a_journal_in_pages_and_only_while_it_holds_a_decision()
    {
        using var worker = await StartAsync(nodes);
        using var stranger = await StartAsync(nodes);
        var first = await worker.DecideAsync(Call(1, InputOf(1 << 20)));
        await worker.SendAsync(new() { Token = (await worker.NextAssignmentAsync()).Token, OutputJson = "1" });
        await worker.DecideAsync(Call(2, """{ "n": 1, "a": 2 }"""));
        await worker.SendAsync(new() { Token = (await worker.NextAssignmentAsync()).Token, OutputJson = "2" });
        var third = await worker.NextAssignmentAsync();

        var page = await worker.ReadAsync(third.Token, after: 12_345);
        Assert.Equal((true, true, first.Assignment.Decide.Id), (page.FromStart, page.More, Assert.Single(page.Decisions).Id));
        page = await worker.ReadAsync(third.Token, page.Decisions[0].Id);
        Assert.Equal((false, false, third.Assignment.Decide.After), (page.FromStart, page.More, Assert.Single(page.Decisions).Id));
        Assert.Equal("""{"n":1,"a":2}""", page.Decisions[0].Commands[0].Json);

        Assert.Contains("holds no decision", (await stranger.ReadAsync(third.Token)).Error);
        await worker.SendAsync(new() { Token = third.Token, Decided = new() { Commands = { new DecisionCommand { Kind = Kind.Return } } } });
        await worker.NextAsync(message => message.Release && message.Token == third.Token);
        Assert.Contains("holds no decision", (await worker.ReadAsync(third.Token)).Error);
    }

    [Fact]
    public async Task Commands_and_pages_show_the_steps_of_an_open_run()
    {
        using var worker = await StartAsync(nodes);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{nodes.HttpPort}") };
        await worker.DecideAsync(Call(1));
        var step = await worker.NextAssignmentAsync();
        await worker.SendAsync(new() { Token = step.Token, Log = new() { Text = "card accepted" } });
        await worker.SendAsync(new() { Token = step.Token, OutputJson = "4711" });
        await worker.DecideAsync(Wait(2, "approval"), new() { Kind = Kind.Status, Json = "\"charged\"" }, Call(3));
        await worker.NextAssignmentAsync();

        Assert.Contains("RUNNING: 1 of 3 steps finished", await PrintAsync(worker, "get", worker.Run));
        Assert.Contains("4711", await PrintAsync(worker, "get", worker.Run, "--task", "step-1"));
        Assert.Contains("card accepted", await PrintAsync(worker, "logs", worker.Run, "step-1"));
        Assert.Contains("step-2  RUNNING: It waits for the event 'approval' (Shop.cs:17).", await PrintAsync(worker, "explain", worker.Run));
        Assert.Contains("charged", await http.GetStringAsync($"/v1/workflows/{worker.Run}/status?namespace={worker.Name}"));
        var page = $"/?namespace={worker.Name}&run={worker.Run}";
        Assert.Contains("step-2 is waiting for approval", await http.GetStringAsync(page));
        Assert.Contains("calls charge as step-3", await http.GetStringAsync($"{page}&tab=history"));
        Assert.Contains("4711", await http.GetStringAsync($"{page}&task=step-1"));
    }

    [Fact]
    public async Task A_stray_effect_is_a_dead_letter_of_a_successful_run_until_it_is_waived()
    {
        using var worker = await StartAsync(nodes);
        await worker.DecideAsync(Call(1), Wait(2, "enough"));
        var charge = await worker.NextAssignmentAsync();
        await PrintAsync(worker, "signal", worker.Run, "enough");
        await worker.DecideAsync(new DecisionCommand { Kind = Kind.Return });
        await worker.NextAsync(static message => message.HasCancel);
        await worker.SendAsync(new() { Token = charge.Token, OutputJson = "1" });

        Assert.Contains("SUCCEEDED", await PrintAsync(worker, "get", worker.Run, "--wait"));
        await UntilLettersAsync(worker, "STRAY_EFFECT: charge (Shop.cs:17)");
        Assert.Contains("STRAY_EFFECT", await PrintAsync(worker, "get", worker.Run));

        await PrintAsync(worker, "waive", worker.Run, "step-1", "--reason", "refunded by hand");
        await UntilLettersAsync(worker, "No dead letters.");
        Assert.Empty((await StatusAsync(worker)).StrayEffects);
        Assert.Equal(WorkflowState.Succeeded, (await nodes.Client.GetAsync(worker.Run, worker.Name)).State);
    }

    private static string InputOf(int bytes) => $$"""{"n":"{{new string('x', bytes)}}"}""";

    private Task<GetWorkflowStatusResponse> StatusAsync(HandWorker worker) =>
        nodes.Client.GetStatusAsync(new() { Namespace = worker.Name, WorkflowId = worker.Run });

    private Task<string> PrintAsync(HandWorker worker, params string[] words) => nodes.PrintAsync([.. words, "--namespace", worker.Name]);

    private async Task UntilLettersAsync(HandWorker worker, string text)
    {
        using var limit = new CancellationTokenSource(TwoNodes.Patience);
        while (!(await PrintAsync(worker, "dead-letters")).Contains(text, StringComparison.Ordinal)) await Task.Delay(20, limit.Token);
    }
}
