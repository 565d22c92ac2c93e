using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Xunit;

namespace Swim.Node.Tests.Masking;

/// <summary>Searches everything that a real node shows for marked values. Each of those values contains "hush".</summary>
[Trait("Speed", "Long")]
public sealed class MaskingTests
{
    private static readonly Wallet Cards = new("Ada", [new Card("hush-4111", "Visa")]);
    private static readonly SwimEvent<Code> Confirmed = new("confirmed");
    private static readonly SwimEvent<Code> Unawaited = new("unawaited");
    private static readonly Action<ILogger, string, Exception?> LogValue =
        LoggerMessage.Define<string>(LogLevel.Warning, 1, "Using {Value}");

    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task A_job_is_masked_everywhere_while_its_handler_and_the_API_get_the_real_values()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>());
        var options = new JobOptions { Backoff = TimeSpan.Zero };
        var job = await node.Client.EnqueueAsync((Bank b) => b.Open("hush-\"pä&ss\"", Cards, default!), options);
        var watched = await node.SwimAsync("watch", job.Workflow.Id, "-o", "json");

        Assert.Equal(new Session("hush-token", "opened with hush-\"pä&ss\" and hush-4111"), await job.ResultAsync());
        var firstLog = await node.SwimAsync("logs", job.Workflow.Id, "--attempt", "1");
        var shown = watched + firstLog + await node.ShownAsync(job.Workflow.Id, "swim-job");
        AssertMasked(shown, "password: \"***\"", "Visa", "opened with *** and ***", "Using ***", "Rejected ***");
        Assert.Contains("hush-4111", (await node.Client.GetInputAsync(new() { WorkflowId = job.Workflow.Id })).InputJson);
    }

    [Fact]
    public async Task Schedules_continuations_and_archived_runs_are_masked()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>()
            .AddSchedule<Bank>("declared", "0 0 1 1 *", b => b.Store(new Card("hush-declared", "Amex"))));
        await node.Client.SetScheduleAsync<Bank>("set", "0 0 1 1 *", b => b.Store(new Card("hush-set", "Diners")));
        await MaskingNode.UntilAsync(async () => (await node.SwimAsync("schedule", "list")).Contains("declared"));
        var first = await node.Client.TriggerScheduleAsync(new V1.TriggerScheduleRequest { Name = "declared" });
        await node.Client.TriggerScheduleAsync(new V1.TriggerScheduleRequest { Name = "set" });
        var large = new Card($"hush-{new string('x', 100_000)}", "Maestro");
        var next = await node.Client.EnqueueAsync<Bank>(b => b.Store(large), new() { After = first.WorkflowId });
        await next.EndAsync().WaitAsync(MaskingNode.Timeout);
        await MaskingNode.UntilAsync(() => node.HasArchivedAsync(3));

        AssertMasked(await node.ShownAsync(next.Id, "swim-job"), "Amex", "Diners", "Maestro");
    }

    [Fact]
    public async Task A_workflow_method_is_masked_with_its_steps_signals_status_messages_and_successor()
    {
        await using var node = await MaskingNode.StartAsync(
            static swim => swim.AddTasks<Bank>().AddWorkflows<Signup>().AddWorkflows<Nested>());
        var run = await node.Client.EnqueueAsync<Signup>(s => s.RunAsync("hush-invite"));
        await run.SignalAsync(Unawaited, new Code("hush-early", "unread"));
        await MaskingNode.UntilAsync(async () => (await node.SwimAsync("get", run.Id)).Contains("confirmed"));
        var waiting = await node.SwimAsync("get", run.Id) + await node.SwimAsync("get", run.Id, "--step", "1");
        await node.SwimAsync("signal", run.Id, "confirmed", "--payload", """{"digits":"hush-digits","channel":"sms"}""");
        await MaskingNode.UntilAsync(() => Task.FromResult(node.Logs.Contains("Invalid ***")));

        var shown = waiting + await node.ShownAsync(run.Id, "step-4/step-1");
        AssertMasked(shown, "Visa", "sms", "unread", "Using ***", "Discover", "\"door\": \"vault-7\"");
        Assert.Contains("hush-invite", await node.SwimAsync("journal", run.Id));
    }

    [Fact]
    public async Task A_typed_flow_is_masked_with_its_constants_and_signals()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>());
        var flow = Flow.Step((Bank b, Wallet wallet) => b.Check("hush-constant", wallet)).WaitFor(Confirmed);
        var run = await node.Client.StartAsync(flow, Cards);
        await run.Workflow.SignalAsync(Confirmed, new Code("hush-digits", "sms"));

        Assert.Equal("hush-digits", (await run.ResultAsync().WaitAsync(MaskingNode.Timeout)).Digits);
        AssertMasked(await node.ShownAsync(run.Workflow.Id, "check-1"), "Visa", "sms");
    }

    [Fact]
    public async Task The_header_masks_a_document_and_the_answer_to_a_waiting_submission()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>());
        var run = await node.Client.StartAsync(new V1.SubmitWorkflowRequest
        {
            Document = "{ tasks: [{ id: t, tool: 'builtin:echo', arguments: { value: $INPUT.db.password } }], output: '$OUTPUT[t]' }",
            InputJson = """{"db":{"host":"lisbon","password":"hush-db"}}""",
            Headers = { ["swim-sensitive"] = "other, db.Password" },
        });
        await run.EndAsync().WaitAsync(MaskingNode.Timeout);
        var enqueued = await node.SwimAsync(
            "enqueue", "bank:echo", "--arguments", """{"text":"hush-text"}""", "--header", "swim-sensitive=text", "--wait", "-o", "json");

        Assert.Contains("echo ***", enqueued);
        AssertMasked(enqueued + await node.ShownAsync(run.Id, "t"), "lisbon");
    }

    [Fact]
    public async Task Adding_the_attribute_keeps_job_keys_and_the_replay_of_an_open_run()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>().AddWorkflows<Unmarked>());
        var before = await node.Client.EnqueueAsync((Unmarked w) => w.RunAsync("hush-pin"), new() { Key = "pin-7" });
        await MaskingNode.UntilAsync(async () => (await node.SwimAsync("get", before.Workflow.Id)).Contains("resume"));
        Assert.Empty((await node.Client.GetInputAsync(new() { WorkflowId = before.Workflow.Id })).Headers);
        Assert.Contains("hush-pin", await node.SwimAsync("list", "-o", "json") + await node.SwimAsync("get", before.Workflow.Id));

        await node.DeployAsync(static swim => swim.AddTasks<Bank>().AddWorkflows<Marked>());
        var after = await node.Client.EnqueueAsync((Marked w) => w.RunAsync("hush-pin"), new() { Key = "pin-7" });
        await after.Workflow.SignalAsync("resume", "1");

        Assert.Equal(before.Workflow.Id, after.Workflow.Id);
        Assert.Equal("echo hush-pin", await after.ResultAsync().WaitAsync(MaskingNode.Timeout));
        AssertMasked(await node.ShownAsync(after.Workflow.Id, "step-1"), "echo ***");
    }

    [Fact]
    public async Task The_error_filter_matches_only_masked_text_before_and_after_archiving()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>().AddWorkflows<Careless>());
        var run = await node.Client.EnqueueAsync<Careless>(c => c.RunAsync("hush-pin"));
        await MaskingNode.UntilAsync(async () => await CountAsync("step saw") == 1);
        await AssertFilterAsync();

        await run.SignalAsync("resume", "1");
        await run.EndAsync().WaitAsync(MaskingNode.Timeout);
        await ArchiveAsync(node);
        await AssertFilterAsync();

        async Task<int> CountAsync(string error) => (await node.Client.ListAsync(new() { Error = error })).Workflows.Count;

        async Task AssertFilterAsync()
        {
            Assert.Equal((1, 0), (await CountAsync("step saw ***"), await CountAsync("saw h")));
            AssertMasked(await node.SwimAsync("list", "--wide", "-o", "json"), run.Id);
        }
    }

    [Fact]
    public async Task A_list_masks_the_error_of_a_step_whose_parameter_is_unmarked()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>());
        foreach (var retry in (string[])["max_attempts: 1", "max_attempts: 2, backoff_ms: 3600000"])
        {
            await node.Client.StartAsync(new V1.SubmitWorkflowRequest
            {
                Document = $"{{ tasks: [{{ id: t, tool: 'bank:reject', arguments: {{ text: $INPUT.pin }}, retry: {{ {retry} }} }}] }}",
                InputJson = """{"pin":"hush-pin","user":"hush-user"}""",
                Headers = { ["Swim-Sensitive"] = "$.pin", ["swim-sensitive"] = "user" },
            });
        }

        await MaskingNode.UntilAsync(async () => (await ListAsync()).Split("step saw").Length == 3);
        await ArchiveAsync(node);
        AssertMasked(await ListAsync(), "step saw ***");

        async Task<string> ListAsync() => (await node.Client.ListAsync(new() { Details = true })).ToString();
    }

    [Theory, InlineData("input"), InlineData("result"), InlineData("child"), InlineData("document")]
    public async Task The_logs_mask_a_value_that_a_step_receives_in_an_unmarked_parameter(string source)
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>().AddWorkflows<Forwarding>());
        var run = source switch
        {
            "input" => await node.Client.EnqueueAsync<Forwarding>(f => f.FromInputAsync("hush-pin")),
            "result" => await node.Client.EnqueueAsync<Forwarding>(f => f.FromResultAsync()),
            "child" => await node.Client.EnqueueAsync<Forwarding>(f => f.ToChildAsync("hush-pin")),
            _ => await node.Client.StartAsync(new V1.SubmitWorkflowRequest
            {
                Document = "tasks: [{ id: t, tool: 'bank:complain', arguments: { text: $INPUT.pin } }]",
                InputJson = """{"pin":"hush-pin"}""",
                Headers = { ["swim-sensitive"] = "pin" },
            }),
        };
        await run.EndAsync().WaitAsync(MaskingNode.Timeout);

        AssertMasked(node.Logs, "Using ***", "step saw ***");
    }

    [Fact]
    public async Task A_job_logs_its_unmarked_arguments_and_so_does_a_step_of_a_run_without_marks()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Bank>());
        var job = await node.Client.EnqueueAsync<Bank>(
            b => b.Complain("order-1", default!), new() { Headers = new Dictionary<string, string> { ["swim-sensitive"] = "pin" } });
        var run = await node.Client.StartAsync("tasks: [{ id: t, tool: 'bank:complain', arguments: { text: order-2 } }]");
        await Task.WhenAll(job.EndAsync(), run.EndAsync()).WaitAsync(MaskingNode.Timeout);

        AssertMasked(node.Logs, "step saw order-1", "step saw order-2");
    }

    // A node archives only once it holds enough data, so this adds a large job, and waits until it and an earlier run are archived.
    private static async Task ArchiveAsync(MaskingNode node)
    {
        var large = new Card(new string('x', 100_000), "Maestro");
        await node.Client.EnqueueAsync<Bank>(b => b.Store(large));
        await MaskingNode.UntilAsync(async () => await node.HasArchivedAsync(2) || await node.HasArchivedAsync(3));
    }

    private static void AssertMasked(string shown, params string[] visible)
    {
        Assert.Empty(shown.Split('\n').Where(static line => line.Contains("hush"))
            .Select(static line => line[Math.Max(0, line.IndexOf("hush", StringComparison.Ordinal) - 150)..]).Distinct());
        Assert.All(visible, text => Assert.True(shown.Contains(text), $"'{text}' isn't shown."));
    }

    public sealed record Card([property: JsonPropertyName("pan")][SwimSensitive] string Number, string Brand);

    public sealed record Wallet(string Owner, IReadOnlyList<Card> Cards);

    public sealed record Session([property: SwimSensitive] string Token, string Note);

    public sealed record Code([SwimSensitive] string Digits, string Channel);

    public sealed class Bank
    {
        [SwimTask("bank:open")]
        public Session Open([SwimSensitive] string password, Wallet wallet, TaskContext context)
        {
            LogValue(context.Logger, password, null);
            context.ReportProgress(0.5, $"Charging {wallet.Cards[0].Number}");
            if (context.Headers.Count > 0) throw new TaskFailedException("HEADERS", "The marks are visible.") { Retryable = false };
            if (context.Attempt == 1) throw new IOException($"Rejected {Uri.EscapeDataString(password)}", new FormatException(password));
            return new Session("hush-token", $"opened with {password} and {wallet.Cards[0].Number}");
        }

        [SwimTask("bank:check")]
        public Session Check([SwimSensitive] string password, Wallet wallet) => new($"{password}-token", wallet.Owner);

        [SwimTask("bank:store")]
        public void Store(Card card) => ArgumentException.ThrowIfNullOrEmpty(card.Number);

        [SwimTask("bank:lock")]
        public string Lock([SwimSensitive] string combination, string door) => $"{door} has {combination.Length} digits";

        [SwimTask("bank:reject")]
        public void Reject(string text) => throw new IOException($"step saw {text}");

        [SwimTask("bank:complain", Attempts = 1)]
        public void Complain(string text, TaskContext context)
        {
            LogValue(context.Logger, text, null);
            Reject(text);
        }

        [SwimTask("bank:login")]
        public Session LogIn() => new("hush-session", "new");

        [SwimTask("bank:echo")]
        public string Echo(string text) => $"echo {text}";
    }

    public sealed class Signup(WorkflowContext wf)
    {
        [SwimWorkflow("signup")]
        public async Task RunAsync([SwimSensitive] string invitation)
        {
            var session = await wf.CallAsync((Bank b) => b.Check("hush-step", Cards));
            await wf.CallAsync((Bank b) => b.Echo(invitation));
            wf.SetStatus(session);
            var code = await wf.WaitForAsync(Confirmed);
            LogValue(wf.Logger, code.Digits, null);
            await wf.CallAsync((Nested n) => n.RunAsync());
            await wf.EnqueueAsync<Bank>(b => b.Store(new Card("hush-message", "Discover")));
            wf.ContinueAs((Signup s) => s.FinishAsync(code.Digits));
        }

        [SwimWorkflow("signup-finish")]
        public Task FinishAsync([SwimSensitive] string proof) => throw new FormatException($"Invalid {proof}");
    }

    public sealed class Careless(WorkflowContext wf)
    {
        [SwimWorkflow("careless")]
        public async Task RunAsync([SwimSensitive] string pin)
        {
            var step = wf.CallAsync((Bank b) => b.Reject(pin), new StepOptions { Attempts = 1 });
            await wf.WaitForAsync(new SwimEvent<int>("resume"));
            await step;
        }
    }

    public sealed class Forwarding(WorkflowContext wf)
    {
        [SwimWorkflow("from-input")]
        public Task FromInputAsync([SwimSensitive] string pin) => wf.CallAsync((Bank b) => b.Complain(pin, default!));

        [SwimWorkflow("from-result")]
        public async Task FromResultAsync()
        {
            var session = await wf.CallAsync((Bank b) => b.LogIn());
            await wf.CallAsync((Bank b) => b.Complain(session.Token, default!));
        }

        [SwimWorkflow("to-child")]
        public Task ToChildAsync([SwimSensitive] string pin) => wf.CallAsync((Forwarding f) => f.ChildAsync(pin));

        [SwimWorkflow("child")]
        public Task ChildAsync(string text)
        {
            LogValue(wf.Logger, text, null);
            return wf.CallAsync((Bank b) => b.Complain(text, default!));
        }
    }

    public sealed class Nested(WorkflowContext wf)
    {
        [SwimWorkflow("nested")]
        public async Task RunAsync() => await wf.CallAsync((Bank b) => b.Lock("hush-nested", "vault-7"));
    }

    public sealed class Unmarked(WorkflowContext wf)
    {
        [SwimWorkflow("pin")]
        public async Task<string> RunAsync(string pin)
        {
            var echo = await wf.CallAsync((Bank b) => b.Echo(pin));
            await wf.WaitForAsync(new SwimEvent<int>("resume"));
            return echo;
        }
    }

    public sealed class Marked(WorkflowContext wf)
    {
        [SwimWorkflow("pin")]
        public Task<string> RunAsync([SwimSensitive] string pin) => new Unmarked(wf).RunAsync(pin);
    }
}
