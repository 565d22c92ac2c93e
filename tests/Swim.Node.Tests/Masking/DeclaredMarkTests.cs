using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Node.Tests.Masking;

/// <summary>Starts work without any header, so that only a handler's declaration can mask its random marker.</summary>
public sealed class DeclaredMarkTests
{
    private static readonly Action<ILogger, string, Exception?> LogValue =
        LoggerMessage.Define<string>(LogLevel.Warning, 1, "Using {Value}");

    private readonly string _marker = $"m{Guid.NewGuid():N}"[..14];

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_job_that_is_enqueued_by_name_is_masked_before_its_worker_connects_and_after_it_has_gone()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Alerts>());
        var id = await EnqueueAsync(node, "vault:reject", $$"""{"user":"ada","resetToken":"{{_marker}}"}""");
        await node.DeployAsync(static swim => swim.AddTasks<Alerts>().AddTasks<Vault>());
        await MaskingNode.UntilAsync(() => Task.FromResult(node.Logs.Contains($"Using {_marker.Length} characters")));
        var report = (await node.Client.ListAsync(new() { NamePrefix = "alerts:" })).Workflows.Single().WorkflowId;
        var shown = await node.ShownAsync(report, "swim-job");

        await node.RestartAsync();
        shown += await node.SwimAsync("enqueue", "vault:reject", "--arguments", $$"""{"reset_token":"{{_marker}}"}""");
        AssertMasked(shown + await node.ShownAsync(id, "swim-job"), "ada", "Rejected ***", "reset_token");
        Assert.DoesNotContain(id, await node.GetAsync($"/v1/workflows?search={_marker}"));
        Assert.Contains(id, await node.GetAsync("/v1/workflows?search=ada"));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Limit_keys_progress_schedules_and_the_log_of_a_result_are_masked()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Vault>());
        var arguments = $$"""{"account":"{{_marker}}"}""";
        var running = await EnqueueAsync(node, "vault:hold", arguments);
        await MaskingNode.UntilAsync(async () => (await node.GetAsync($"/v1/workflows/{running}")).Contains("Holding"));
        var waiting = await EnqueueAsync(node, "vault:hold", arguments);
        await MaskingNode.UntilAsync(async () => (await node.SwimAsync("explain", waiting)).Contains("concurrency key"));
        await node.Client.CreateScheduleAsync(new()
        {
            Name = "nightly",
            Cron = "0 0 1 1 *",
            Document = "tasks: [{ id: t, tool: 'vault:hold', arguments: { account: $INPUT.who } }]",
            InputJson = $$"""{"who":"{{_marker}}","region":"lisbon"}""",
        });
        var issued = await EnqueueAsync(node, "vault:issue", $$"""{"reversed":"{{new string([.. _marker.Reverse()])}}"}""");
        await node.Client.Workflow(issued).EndAsync().WaitAsync(MaskingNode.Timeout);

        // These responses aren't masked, so they show what the node has kept.
        var progress = await node.Client.GetAsync(running);
        var log = await node.Client.LogsAsync(new() { WorkflowId = issued, TaskId = "swim-job" });
        var explained = await node.Client.ExplainAsync(waiting);
        AssertMasked(
            $"{progress.Tasks} {log.Entries} {explained} {await node.GetAsync("/v1/cluster/reports")}"
                + await node.GetAsync("/v1/schedules/nightly?with_document=true"),
            "Holding ***", "Using ***", "'vault:hold/***'", "\"vault:hold/***\"", "lisbon");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_errors_of_built_in_tools_and_expressions_are_masked_before_they_are_stored()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Vault>());
        string[] tasks =
        [
            "tool: 'builtin:sum', arguments: { values: [$INPUT.pin] }",
            "tool: 'builtin:echo', arguments: { value: '${{ int($INPUT.pin) }}' }",
            "tool: 'vault:careless', arguments: { text: $INPUT.cvv }",
        ];
        var stored = "";
        foreach (var task in tasks)
        {
            var run = await node.Client.StartAsync(new V1.SubmitWorkflowRequest
            {
                Document = $"tasks: [{{ id: t, {task} }}]",
                InputJson = $$"""{"pin":"{{_marker}}","cvv":"7q7"}""",
                Headers = { ["swim-sensitive"] = "pin,cvv" },
            });
            var ended = await run.EndAsync().WaitAsync(MaskingNode.Timeout);
            Assert.NotEmpty(ended.Tasks[0].Error.Code);
            stored += $"{ended.Tasks}{await node.GetAsync($"/v1/workflows/{run.Id}/input?task_id=t")}";
        }

        AssertMasked(stored + await node.GetAsync("/v1/overview") + node.Logs, SensitiveRemnants.Withheld);
        Assert.DoesNotContain("7q7", stored);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_job_that_was_archived_before_its_parameter_was_marked_is_masked_in_lists_and_searches()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Unmarked>());
        var id = (await node.Client.EnqueueAsync<Unmarked>(u => u.Reject(_marker, "ada"))).Id;
        await node.Client.Workflow(id).EndAsync().WaitAsync(MaskingNode.Timeout);

        // A node archives only once it holds enough data.
        await EnqueueAsync(node, "vault:store", $$"""{"text":"{{new string('x', 100_000)}}"}""");
        await MaskingNode.UntilAsync(() => node.HasArchivedAsync(2));
        Assert.Equal((1, 1), (await CountAsync(new() { Search = _marker }), await CountAsync(new() { Error = _marker })));

        await node.DeployAsync(static swim => swim.AddTasks<Vault>());
        await MaskingNode.UntilAsync(async () => await CountAsync(new() { Search = _marker }) == 0);

        Assert.Equal((1, 0), (await CountAsync(new() { Search = "ada" }), await CountAsync(new() { Error = _marker })));
        AssertMasked((await node.Client.ListAsync(new() { Details = true })).ToString(), "ada", "Rejected ***");
        AssertMasked(await node.GetAsync("/v1/overview"), "Rejected ***");

        async Task<int> CountAsync(V1.ListWorkflowsRequest request) => (await node.Client.ListAsync(request)).Workflows.Count;
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_error_that_was_stored_before_its_mark_is_examined_completely_or_withheld()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Unmarked>());
        var ids = new List<string>();
        foreach (var count in (int[])[2_000, 50_000])
        {
            var filler = string.Join(',', Enumerable.Repeat("100", count));
            var run = await node.Client.StartAsync(new V1.SubmitWorkflowRequest
            {
                Document = "tasks: [{ id: t, tool: 'vault:reject', arguments: { resetToken: $INPUT.resetToken, user: ada } }]",
                InputJson = $$"""{"copy":"{{_marker}}","filler":[{{filler}}],"resetToken":"{{_marker}}"}""",
            });
            await run.EndAsync().WaitAsync(MaskingNode.Timeout);
            ids.Add(run.Id);
        }

        await node.DeployAsync(static swim => swim.AddTasks<Vault>());
        await MaskingNode.UntilAsync(async () => (await node.Client.ListAsync(new() { Error = _marker })).Workflows.Count == 0);

        AssertMasked((await node.Client.ListAsync(new() { Details = true })).ToString(), "Rejected ***", SensitiveRemnants.Withheld);
        Assert.Empty((await node.Client.ListAsync(new() { Search = _marker })).Workflows);
        foreach (var id in ids) AssertMasked(await node.SwimAsync("history", id) + await node.SwimAsync("get", id), "Rejected ***");
    }

    [Fact]
    public void A_result_may_be_marked_unless_every_declaration_denies_it()
    {
        MarkDeclaration unmarked = new("a:b", $"pin,{SensitivePaths.UnmarkedResult}"), unknown = new("a:b", "pin");

        Assert.False(DeclaredMarks.Empty.With(unmarked).MayHaveMarkedResult("a:b"));
        Assert.True(DeclaredMarks.Empty.With(unmarked).With(unknown).MayHaveMarkedResult("a:b"));
        Assert.True(DeclaredMarks.Empty.With(unknown).With(unmarked).MayHaveMarkedResult("a:b"));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Only_a_marked_result_holds_back_the_log_and_the_progress_message()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Vault>());
        var reversed = new string([.. _marker.Reverse()]);
        var renewing = await EnqueueAsync(node, "vault:renew", $$"""{"secret":"old-one","reversed":"{{reversed}}"}""");
        var optional = await EnqueueAsync(node, "vault:optional", """{"user":"ada","ticket":null}""");

        await MaskingNode.UntilAsync(async () => (await ShownAsync(optional)) is var shown && shown.Contains("Using ada")
            && shown.Contains("Half done"));
        await MaskingNode.UntilAsync(async () => (await ShownAsync(renewing)).Contains(SensitiveRemnants.Withheld));
        AssertMasked(await ShownAsync(renewing));

        async Task<string> ShownAsync(string id)
        {
            var log = await node.Client.LogsAsync(new() { WorkflowId = id, TaskId = "swim-job" });
            return $"{(await node.Client.GetAsync(id)).Tasks} {log.Entries}";
        }
    }

    [Fact]
    public async Task A_mark_that_the_handler_does_not_declare_holds_back_its_log_and_progress_message()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Vault>());
        var run = await node.Client.SubmitAsync(new V1.SubmitWorkflowRequest
        {
            Document = "tasks: [{ id: t, tool: 'vault:optional', arguments: { user: ada, ticket: null } }]",
            Headers = { ["swim-sensitive"] = "password" },
        });

        await MaskingNode.UntilAsync(
            async () => $"{(await node.Client.GetAsync(run.WorkflowId)).Tasks}".Contains(SensitiveRemnants.Withheld));
        Assert.Empty((await node.Client.LogsAsync(new() { WorkflowId = run.WorkflowId, TaskId = "t" })).Entries);
    }

    [Theory, InlineData(300, 10, "Got ***"), InlineData(1, 100_000, "Got ***"), InlineData(6, 900_000, SensitiveRemnants.Withheld)]
    [Trait("Speed", "Long")]
    public async Task An_error_never_quotes_a_marked_result_of_a_large_run(int steps, int length, string expected)
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<Vault>());
        var names = Enumerable.Range(0, steps).Select(static step => $"f{step}").ToList();
        var fillers = names.Select(name => $"{{ id: {name}, tool: 'vault:fill', arguments: {{ length: {length} }} }},");
        var run = await node.Client.StartAsync($$"""
            tasks: [{{string.Concat(fillers)}}
              { id: y, tool: 'vault:bulky', depends_on: [{{string.Join(',', names)}}],
                arguments: { reversed: '{{new string([.. _marker.Reverse()])}}', length: {{length}} } },
              { id: z, tool: 'flow:fail', arguments: { code: BAD, message: 'Got $OUTPUT[y].ticket.secret' } }]
            """);
        var ended = await run.EndAsync().WaitAsync(MaskingNode.Timeout);

        AssertMasked(ended.Tasks.Single(static task => task.Id == "z").Error.Message, expected);
    }

    [Theory, InlineData(""), InlineData("$"), InlineData("a\nb"), InlineData(null)]
    public void An_invalid_or_oversized_declaration_is_rejected(string? entry)
    {
        var hello = HelloWith(entry ?? new string('x', SensitivePaths.BytesMax + 1));

        Assert.Contains("sensitive entr", Assert.Single(HelloRules.FaultsIn(hello)));
    }

    [Fact]
    public void A_full_cluster_accepts_only_the_marks_that_it_knows()
    {
        var full = Enumerable.Range(1, DeclaredMarks.CountMax - 1)
            .Aggregate(DeclaredMarks.Empty.With(new("a:b", "pin")), static (marks, number) => marks.With(new($"a:t{number}", "pin")));

        Assert.True(HelloRules.HasSpaceForMarks(HelloWith("pin"), full));
        Assert.False(HelloRules.HasSpaceForMarks(HelloWith("token"), full));
    }

    private static WorkerHello HelloWith(string entry) =>
        new("w", [new("a", 1, [new HandlerOffer("a:b") { Sensitive = [entry] }])], [], []);

    private static async Task<string> EnqueueAsync(MaskingNode node, string handler, string arguments)
    {
        var alert = handler == "vault:reject" ? "alerts:failed" : "";
        var request = new V1.EnqueueJobRequest { Handler = handler, ArgumentsJson = arguments, FailureHandler = alert };
        var response = await node.Client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).EnqueueJobAsync(request, call), TimeSpan.Zero, default);
        return response.WorkflowId;
    }

    private void AssertMasked(string shown, params string[] visible)
    {
        Assert.DoesNotContain(shown.Split('\n'), line => line.Contains(_marker, StringComparison.OrdinalIgnoreCase));
        Assert.All(visible, text => Assert.True(shown.Contains(text), $"'{text}' isn't shown in {shown[..Math.Min(shown.Length, 2_000)]}"));
    }

    public sealed record Ticket([SwimSensitive] string Secret);

    public sealed record Bulky(string Filler, Ticket Ticket);

    public sealed class Unmarked
    {
        [SwimTask("vault:reject", Attempts = 1)]
        public void Reject(string resetToken, string user) => new Vault().Reject(resetToken, user);

        [SwimTask("vault:store")]
        public void Store(string text) => ArgumentException.ThrowIfNullOrEmpty(text);
    }

    public sealed class Vault
    {
        [SwimTask("vault:fill")]
        public string Fill(int length) => new('x', length);

        [SwimTask("vault:bulky")]
        public Bulky IssueBulky(string reversed, int length) => new(Fill(length), new(new([.. reversed.Reverse()])));

        [SwimTask("vault:renew")]
        public async Task<Ticket> RenewAsync([SwimSensitive] string secret, string reversed, TaskContext context)
        {
            var ticket = new Ticket(new([.. reversed.Reverse()]));
            LogValue(context.Logger, ticket.Secret, null);
            context.ReportProgress(0.5, $"Replacing {secret} with {ticket.Secret}");
            await Task.Delay(Timeout.Infinite, context.CancellationToken);
            return ticket;
        }

        [SwimTask("vault:optional")]
        public Task UseAsync(string user, Ticket? ticket, TaskContext context)
        {
            LogValue(context.Logger, ticket?.Secret ?? user, null);
            context.ReportProgress(0.5, "Half done");
            return Task.Delay(Timeout.Infinite, context.CancellationToken);
        }

        [SwimTask("vault:reject", Attempts = 1)]
        public void Reject([SwimSensitive] string resetToken, string user = "") =>
            throw new IOException($"Rejected {resetToken.ToUpperInvariant()} of {user}");

        [SwimTask("vault:careless", Attempts = 1)]
        public void Careless(string text) => throw new IOException($"Bad code {text}");

        [SwimTask("vault:hold", Concurrency = 1, ConcurrencyBy = "account")]
        public Task HoldAsync([SwimSensitive] string account, TaskContext context)
        {
            context.ReportProgress(0.5, $"Holding {account}");
            return Task.Delay(Timeout.Infinite, context.CancellationToken);
        }

        // The delay gives the log time to reach the node before the result.
        [SwimTask("vault:issue")]
        public async Task<Ticket> IssueAsync(string reversed, TaskContext context)
        {
            var ticket = new Ticket(new([.. reversed.Reverse()]));
            LogValue(context.Logger, ticket.Secret, null);
            await Task.Delay(500);
            return ticket;
        }
    }

    public sealed class Alerts
    {
        [SwimTask("alerts:failed")]
        public async Task FailedAsync(JobFailure failure, TaskContext context) =>
            LogValue(context.Logger, $"{(await failure.ArgumentAsync<string>("resetToken"))!.Length} characters", null);
    }
}
