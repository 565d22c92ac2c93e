using Swim.Client.Workflows;
using Swim.Client.Workflows.Journals;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using static System.TimeSpan;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>The compensations and headers of requests, and handlers that fail.</summary>
public sealed class RequestScopeTests
{
    private static readonly SwimRequest<string, string> Buy = new("buy");
    private static readonly SwimEvent<string> Ordered = new("buy");
    private static readonly SwimRequest<int> Count = new("count");

    [Theory, InlineData(1, "fail", "DOWN"), InlineData(3, "fail", "DOWN"), InlineData(1, "bug", "HANDLER_FAILED")]
    [InlineData(3, "bug", "HANDLER_FAILED"), InlineData(1, "child", "SOLD_OUT")]
    public async Task A_failed_request_is_compensated_before_its_reply_and_a_successful_one_never(int nodes, string order, string code)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = nodes });
        var run = await cluster.RunAsync(ShopAsync, name: nameof(ShopAsync));
        await run.AskAsync(Buy, "good");

        var error = await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Buy, order));

        Assert.Equal(code, error.Code);
        string[] expected =
            ["open", "charge good", "reserve good", $"charge {order}", $"reserve {order}", $"release {order}", $"refund {order}"];
        Assert.Equal(expected, cluster.Effects().Done.Except(["fail"]));
        await cluster.KillAsync();
        await cluster.RestartAsync();
        Assert.Equal(1, await run.AskAsync(Count));
        await run.CancelAsync();
        await cluster.AdvanceAsync(FromMinutes(1));
        Assert.Equal([.. expected, "close"], cluster.Effects().Done.Except(["fail"]));
    }

    [Theory, InlineData("race"), InlineData("cancelled"), InlineData("null"), InlineData("recipient"), InlineData("payload")]
    public async Task A_request_with_a_bug_fails_without_any_further_effect(string order)
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(ServeAsync, name: $"bug {order}");

        var reply = run.AskAsync(Buy, order);
        await cluster.AdvanceAsync(FromHours(2));

        var code = order is "recipient" or "payload" ? SwimErrorCodes.InvalidArgument : SwimErrorCodes.HandlerFailed;
        Assert.Equal(code, (await Assert.ThrowsAsync<SwimRequestException>(() => reply)).Code);
        Assert.Equal(0, await run.AskAsync(Count));
        Assert.Empty(cluster.Effects().Done);

        static Task ServeAsync(WorkflowContext wf)
        {
            var count = 0;
            wf.On(Count, () => count);
            wf.On(Buy, async text =>
            {
                await FailAsync(wf, text);
                count++;
                await wf.CallAsync((Tools t) => t.Note("shipped", null));
                return text;
            });
            return wf.WaitUntilAsync(static () => false);
        }

        static async Task FailAsync(WorkflowContext wf, string text)
        {
            string? missing = null;
            if (text == "cancelled") await wf.DelayAsync(FromHours(1), new CancellationToken(canceled: true));
            if (text == "null") await wf.CallAsync((Tools t) => t.Echo(missing!.Length));
            if (text == "recipient") await wf.Workflow(text).SignalAsync(Ordered, text);
            if (text == "payload") await wf.WorkflowWithKey(text).SignalAsync(Ordered, new string('x', 40_000));
            var (approval, timeout) = (wf.WaitForAsync(Wallet.Deposit), wf.DelayAsync(FromHours(1)));
            if (await Task.WhenAny(approval, timeout) == timeout) throw new TimeoutException();
        }
    }

    [Fact]
    public async Task A_request_that_fails_while_its_call_is_running_cancels_that_call()
    {
        await using var cluster = MethodCluster.Start();
        Scripted.Set("endless", static child => child.DelayAsync(FromDays(100)));
        var run = await cluster.RunAsync(wf =>
        {
            wf.On(Buy, async order =>
            {
                await wf.CallAsync((Tools t) => t.Note("charge", null), undo: t => t.Note("refund", null));
                var call = wf.CallAsync((Scripted s) => s.RunAsync("endless"), undo: (Tools t, string? _) => t.Note("release", null));
                await Task.WhenAny(call, wf.DelayAsync(FromHours(1)));
                return call.IsCompleted ? order : throw new TaskFailedException("SLOW", "It took too long.");
            });
            return wf.WaitUntilAsync(static () => false);
        });

        var reply = run.AskAsync(Buy, "good");
        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal("SLOW", (await Assert.ThrowsAsync<SwimRequestException>(() => reply)).Code);
        Assert.Equal(["charge", "refund"], cluster.Effects().Done);
    }

    [Fact]
    public async Task The_next_request_starts_its_calls_only_after_the_compensations()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(ShopAsync, name: nameof(ShopAsync));

        await run.SignalAsync(Ordered, "fail");
        await run.AskAsync(Buy, "good");

        Assert.Equal(["release fail", "refund fail", "charge good", "reserve good"], cluster.Effects().Done[^4..]);
    }

    [Fact]
    public async Task A_request_that_a_cancellation_interrupts_is_compensated_before_the_run_and_cannot_be_resumed()
    {
        await using var cluster = MethodCluster.Start(new() { AutoAdvance = false });
        var run = await cluster.RunAsync(ShopAsync, name: nameof(ShopAsync));
        await run.SignalAsync(Ordered, "slow");
        await cluster.SettleAsync();

        await run.CancelAsync();
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal(["open", "charge slow", "reserve slow", "release slow", "refund slow", "close"], cluster.Effects().Done);
        Assert.Equal(
            "ROLLED_BACK", (await Assert.ThrowsAsync<SwimException>(() => cluster.Client.RetryAsync(new() { WorkflowId = run.Id }))).Code);
    }

    [Fact]
    public async Task A_request_whose_reply_is_too_large_keeps_its_effects()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(ShopAsync, name: nameof(ShopAsync));

        var error = await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Buy, "large"));
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal(SwimErrorCodes.ResultTooLarge, error.Code);
        Assert.Equal(["open", "charge large", "reserve large"], cluster.Effects().Done);
    }

    [Theory, InlineData(1, true, "bug", "charge bug,reserve bug,release bug,refund bug")]
    [InlineData(1, false, "fail", "charge fail,reserve fail,fail,release fail,refund fail")]
    [InlineData(3, false, "child", "charge child,reserve child,release child,refund child")]
    public async Task A_failed_signal_is_compensated_and_listed_and_the_others_are_kept(
        int nodes, bool isIsolated, string failing, string effects)
    {
        await using var cluster = MethodCluster.Start(new() { Nodes = nodes });
        var run = await cluster.RunAsync(
            wf =>
            {
                if (isIsolated) wf.OnIsolated(Ordered, order => BuyAsync(wf, order));
                else wf.On(Ordered, order => BuyAsync(wf, order));
                return wf.WaitUntilAsync(static () => false);
            },
            name: $"isolated {isIsolated}");

        await run.SignalAsync(Ordered, "good");
        await run.SignalAsync(Ordered, failing, "bad");
        await run.SignalAsync(Ordered, "last");
        await cluster.AdvanceAsync(FromMinutes(1));
        Assert.Equal(WorkflowState.Running, await run.StateAsync());
        await run.CancelAsync();
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal($"charge good,reserve good,{effects},charge last,reserve last", string.Join(',', cluster.Effects().Done));
        var failed = await cluster.Client.ListStepsAsync(new() { WorkflowId = run.Id, Failed = true });
        Assert.Single(failed.Steps, static step => step.Name == Ordered.Name);

        // The dead letter outlives the run.
        await cluster.AdvanceAsync(FromDays(10));
        var letter = Assert.Single((await cluster.Client.ListAsync(new() { Error = "SIGNAL_FAILED" })).Workflows);
        Assert.Equal(WorkflowState.Failed, letter.State);
        Assert.Contains(run.Id, (await cluster.Client.GetAsync(letter.WorkflowId)).Tasks[0].Error.Message, StringComparison.Ordinal);
        Assert.Equal($"\"{failing}\"", (await cluster.Client.GetInputAsync(new() { WorkflowId = letter.WorkflowId })).InputJson);
    }

    [Fact]
    public async Task A_failed_signal_fails_a_run_that_does_not_isolate_it_and_a_replay_keeps_that_rule()
    {
        await using var cluster = MethodCluster.Start(more: static swim => swim.AddWorkflows<InRun>());
        var name = Scripted.Child(static wf =>
        {
            wf.On(Ordered, order => BuyAsync(wf, order));
            return wf.WaitUntilAsync(static () => false);
        });
        var run = await cluster.Client.EnqueueAsync<InRun>(s => s.RunAsync(name));

        await run.SignalAsync(Ordered, "good");
        await run.SignalAsync(Ordered, "fail");

        Assert.Equal("DOWN", (await run.EndAsync()).Tasks[0].Error.Code);
        Assert.Equal(["release fail", "refund fail", "release good", "refund good"], cluster.Effects().Done.TakeLast(4));
        var journal = await JournalDownloader.ReadAsync(cluster.Client, "", run.Id, default);
        Assert.DoesNotContain(journal.Decisions, static decision => decision.IsolatesSignals);

        // The journal is the same as that of an older release, so code with the default setting must replay it.
        var path = Path.GetTempFileName();
        journal.Run.Tool = "workflows:scripted";
        await File.WriteAllTextAsync(path, JournalText.Write(journal, isIndented: false));
        var problems = await new SwimReplay(static swim => swim.AddWorkflows<Scripted>().AddTasks<Tools>()).CheckFileAsync(path);
        File.Delete(path);
        Assert.Empty(problems);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_request_that_hit_a_bug_leaves_no_trace_in_the_state_even_after_the_fix(bool awaits)
    {
        await using var cluster = MethodCluster.Start();
        var hasBug = true;
        var run = await cluster.RunAsync(ServeAsync, name: $"fixed {awaits}");
        await run.AskAsync(Buy, "good");
        Assert.Equal(SwimErrorCodes.HandlerFailed, (await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Buy, "bug"))).Code);
        Assert.Equal(1, await run.AskAsync(Count));

        hasBug = false;
        await run.AskAsync(Buy, "bug");

        // The run finishes with its count, which the test cluster compares with a replay of the fixed code.
        await run.AskAsync(Buy, "last");
        Assert.Equal("3", await run.ResultAsync<string>());

        async Task<string> ServeAsync(WorkflowContext wf)
        {
            var (count, last) = (0, "");
            wf.On(Count, () => count);
            wf.On(Buy, async order =>
            {
                if (awaits) await wf.CallAsync((Tools t) => t.Echo(1));
                count++;
                return hasBug && order == "bug" ? throw new FormatException() : last = order;
            });
            await wf.WaitUntilAsync(() => last == "last");
            return $"{count}";
        }
    }

    [Theory, InlineData("bug"), InlineData("reject"), InlineData("early bug"), InlineData("early reject"), Trait("Speed", "Slow")]
    public async Task An_operator_can_discard_a_signal_whose_handler_has_blocked_or_failed_the_run(string order)
    {
        await using var app = await TestApp.NodeAsync(static swim => Scripted.AddTo(swim.AddWorkflows<InRun>(), new Effects()));
        Scripted.Set(nameof(CountAsync), CountAsync);
        var fails = order.EndsWith("reject", StringComparison.Ordinal);
        var run = fails
            ? await app.Client.EnqueueAsync<InRun>(s => s.RunAsync(nameof(CountAsync)))
            : await app.Client.EnqueueAsync<Scripted>(s => s.RunAsync(nameof(CountAsync)));
        await run.SignalAsync(Ordered, "good", "good");
        await run.SignalAsync(Ordered, order, "bad");
        await TestCluster.UntilAsync("the run has failed, or is blocked and names the command", async () => fails
            ? await run.StateAsync() == WorkflowState.Failed
            : $"{await app.Client.ExplainAsync(run.Id)}".Contains($"`swim discard {run.Id} buy bad`", StringComparison.Ordinal));

        var handled = await Assert.ThrowsAsync<SwimException>(() => DiscardAsync("good"));
        await DiscardAsync("bad");
        if (fails) await app.Client.RetryAsync(new() { WorkflowId = run.Id });
        await run.SignalAsync(Ordered, "good");

        Assert.Equal("SIGNAL_RECEIVED", handled.Code);
        Assert.Equal(2, await run.AskAsync(Count).WaitAsync(TestApp.Patience));
        var replay = new SwimReplay(static swim => swim.AddWorkflows<Scripted>().AddWorkflows<InRun>().AddTasks<Tools>());
        Assert.Empty(await replay.CheckOpenRunsAsync(app.Client));

        Task DiscardAsync(string id) => app.Client.DiscardSignalAsync(new() { WorkflowId = run.Id, Name = "buy", EventId = id });

        static Task CountAsync(WorkflowContext wf)
        {
            var count = 0;
            wf.On(Count, () => count);
            wf.On(Ordered, async text =>
            {
                if (!text.StartsWith("early", StringComparison.Ordinal)) await wf.CallAsync((Tools t) => t.Echo(1));
                if (text.EndsWith("bug", StringComparison.Ordinal)) throw new FormatException();
                count += text == "good" ? 1 : throw new TaskFailedException("NO", "No.");
            });
            return wf.WaitUntilAsync(static () => false);
        }
    }

    [Fact]
    public async Task The_steps_compensations_and_children_of_a_request_have_its_callers_headers()
    {
        var ambient = "ada";
        await using var cluster = MethodCluster.Start(more: swim =>
            swim.AddTasks<HeaderTools>().Services.OnEnqueue((job, _) => job.Headers["user"] = ambient));
        var child = Scripted.Child(wf => wf.CallAsync((HeaderTools t) => t.Record("child", null)));
        var run = await cluster.RunAsync(
            async wf =>
            {
                wf.On<string, string>(Buy, async order =>
                {
                    await wf.CallAsync((HeaderTools t) => t.Record("step", null), undo: t => t.Record("undo", null));
                    await wf.CallAsync((Scripted s) => s.RunAsync(child));
                    throw new TaskFailedException("NO", "No.");
                });
                await wf.WaitUntilAsync(static () => false, FromHours(1));
                await wf.CallAsync((HeaderTools t) => t.Record("run", null));
            },
            new() { Headers = new Dictionary<string, string> { ["shop"] = "north" } });

        ambient = "bob";
        await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Buy, "x"));
        var options = new AskOptions { Headers = new Dictionary<string, string> { ["user"] = "eve" } };
        await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Buy, "x", options));
        await cluster.AdvanceAsync(FromHours(2));

        Assert.Equal(
            ["step bob north", "child bob north", "undo bob north", "step eve north", "child eve north", "undo eve north", "run ada north"],
            cluster.Effects().Done);
    }

    private static async Task ShopAsync(WorkflowContext wf)
    {
        var count = 0;
        await wf.CallAsync((Tools t) => t.Note("open", null), undo: t => t.Note("close", null));
        wf.On(Count, () => count);
        wf.On(Buy, async order =>
        {
            await BuyAsync(wf, order);
            count++;
            return order == "large" ? new string('x', 40_000) : order;
        });
        await wf.WaitUntilAsync(static () => false);
    }

    private static async Task BuyAsync(WorkflowContext wf, string order)
    {
        var (charge, refund, reserve, release) = ($"charge {order}", $"refund {order}", $"reserve {order}", $"release {order}");
        await wf.CallAsync((Tools t) => t.Note(charge, null), undo: t => t.Note(refund, null));
        if (order == "child")
        {
            Scripted.Set(reserve, child => child.CallAsync((Tools t) => t.Note(reserve, null)));
            await wf.CallAsync((Scripted s) => s.RunAsync(reserve), undo: (Tools t, string? _) => t.Note(release, null));
            throw new TaskFailedException("SOLD_OUT", "It is sold out.");
        }

        await wf.CallAsync((Tools t) => t.Note(reserve, null), undo: t => t.Note(release, null));
        if (order == "fail") await wf.CallAsync((Tools t) => t.Fail(null), new StepOptions { Attempts = 1 });
        if (order == "slow") await wf.DelayAsync(FromDays(1));
        if (order == "bug") throw new FormatException();
    }

    public sealed class InRun(WorkflowContext wf)
    {
        [SwimWorkflow("in-run", IsolateRequests = false)]
        public Task RunAsync(string name) => Scripted.Bodies[name](wf);
    }

    public sealed class HeaderTools(Effects effects)
    {
        [SwimTask("headers:record")]
        public void Record(string what, TaskContext? task) => effects.Add(task, $"{what} {task!.Headers["user"]} {task.Headers["shop"]}");
    }
}
