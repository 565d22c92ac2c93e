using Swim.Client.Workflows;
using Swim.Client.Workflows.Journals;
using static Swim.Application.Tests.Workflows.Versions.Quotes;

namespace Swim.Application.Tests.Workflows.Versions;

public sealed class StoredDataTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly SwimTestCluster _cluster;

    public StoredDataTests() => _cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<Methods<Original>>()
        .AddTasks<Prices<Original>>().AddTask("prices:pause", PauseAsync));

    public void Dispose()
    {
        _cluster.Dispose();
        File.Delete(_path);
    }

    [Theory]
    [InlineData("argument", true), InlineData("argument before the start", true), InlineData("open step", true)]
    [InlineData("result", true), InlineData("unreceived result", false), InlineData("result by name", false)]
    [InlineData("built-in result", false), InlineData("compensation", false)]
    [InlineData("signal", false), InlineData("unreceived signal", false), InlineData("unreceived signal of a child", false)]
    [Trait("Speed", "Long")]
    public async Task Each_stored_value_is_read_with_the_new_type(string place, bool reportsRemoval)
    {
        var run = await StoreAsync(place);
        var journal = await JournalDownloader.ReadAsync(_cluster.Client, "", run.Id, default);
        await new PendingWorkDownloader(_cluster.Client, journal, default).AddAsync();
        await File.WriteAllTextAsync(_path, JournalText.Write(journal, isIndented: true));
        Assert.Equal(place == "unreceived result", journal.Pending is { Results.Count: 1 });

        Assert.Equal("", await CheckAsync<Original>());
        Assert.Equal("", await CheckAsync<Mapped>());
        Assert.Equal("", await CheckAsync<Defaulted>());
        Assert.StartsWith("UNREAD_MEMBER: Nothing reads the stored member 'Renamed.total'", await CheckAsync<Renamed>());
        Assert.StartsWith("UNREADABLE_VALUE", await CheckAsync<Extended>());
        Assert.Equal(reportsRemoval, (await CheckAsync<Reduced>()).Length > 0);
        Assert.Equal("", await CheckAsync<Reduced>("Reduced.Total"));
        Assert.StartsWith("UNREAD_MEMBER", await CheckAsync<Renamed>("Renamed.total"));
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    public async Task A_compensation_needs_a_handler_with_its_stored_name(bool isRollingBack, bool isOfFlow)
    {
        var flow = Flow.Step((Tools t, int value) => t.Echo(value));
        var isNew = false;
        var run = await RunAndWaitAsync(wf => (isNew, isOfFlow) switch
        {
            (false, false) => wf.CallAsync((IOriginalRefund b) => b.Charge(), undo: b => b.Refund(7)),
            (true, false) => wf.CallAsync((IRenamedRefund b) => b.Charge(), undo: b => b.Refund(7)),
            (false, true) => wf.CallAsync("echo", flow, 7, (IOriginalRefund b, int order) => b.Refund(order)),
            (true, true) => wf.CallAsync("echo", flow, 7, (IRenamedRefund b, int order) => b.Refund(order)),
        });
        if (isRollingBack) await run.CancelAsync();
        await _cluster.SettleAsync();
        Assert.Equal("", await CheckScriptAsync());

        isNew = true;

        Assert.StartsWith("UNKNOWN_TASK: No handler would run the compensation refunds:old-refund", await CheckScriptAsync());
        Assert.Equal("", await CheckScriptAsync(static swim => swim.AddTasks<IOriginalRefund>()));
        Assert.Equal("", await CheckScriptAsync(ignored: "refunds:old-refund"));
    }

    [Fact]
    public async Task A_compensation_is_found_by_its_alias_and_needs_its_parameter_names()
    {
        var isNew = false;
        await RunAndWaitAsync(wf => isNew
            ? wf.CallAsync((IRenamedRefund b) => b.Charge())
            : wf.CallAsync((IOriginalRefund b) => b.Charge(), undo: b => b.Release(7)));

        isNew = true;

        Assert.StartsWith("UNREAD_MEMBER: Nothing reads the stored member 'refunds:void.order'", await CheckScriptAsync());
    }

    [Fact]
    public async Task An_open_step_must_still_return_what_its_compensation_needs()
    {
        await RunAndWaitAsync(wf => wf.CallAsync((IRemote<Original> r) => r.Quote(), undo: (r, q) => r.Send(q.Id, new[] { q })));

        Assert.Equal("", await CheckScriptAsync());
        Assert.Contains("no longer has the member 'id'", await CheckScriptAsync(static swim => swim.AddTask("remote:quote", () => (1, 2))));
    }

    [Fact]
    public async Task A_running_flow_needs_its_tasks()
    {
        await RunAndWaitAsync(wf => wf.CallAsync("refund", Flow.Step((IOriginalRefund b, int order) => b.Refund(order)), 7));

        Assert.Equal("", await CheckScriptAsync());
        Assert.Equal("", await CheckScriptAsync(static swim => swim.AddTasks<IOriginalRefund>()));
        Assert.StartsWith("UNKNOWN_TASK", await CheckScriptAsync(static swim => swim.AddTasks<IRenamedRefund>()));
    }

    [Fact]
    public async Task A_large_unreceived_signal_is_checked_in_full()
    {
        var run = await RunAndWaitAsync(static wf => wf.WaitForAsync(new SwimEvent<int[]>("sizes")));
        await run.SignalAsync(new SwimEvent<int[]>("sizes"), [1]);
        await _cluster.SettleAsync();
        var sizes = Enumerable.Range(0, 5_000).Cast<object>().ToList();

        await run.SignalAsync(new SwimEvent<List<object>>("sizes"), sizes);
        Assert.Equal("", await CheckScriptAsync());

        await run.SignalAsync(new SwimEvent<List<object>>("sizes"), [.. sizes, "large"]);
        Assert.Matches(@"the unreceived signal 'sizes'.*\[5000\]", await CheckScriptAsync());
    }

    [Fact]
    public async Task A_signal_whose_payload_a_file_lacks_is_reported()
    {
        var run = await RunAndWaitAsync(static _ => Task.CompletedTask);
        var journal = await JournalDownloader.ReadAsync(_cluster.Client, "", run.Id, default);
        journal.Pending = new() { Signals = { new V1.PendingSignal { Name = "note/7" } } };
        await File.WriteAllTextAsync(_path, JournalText.Write(journal, isIndented: false));

        Assert.StartsWith("NOT_CHECKED: The unreceived signal 'note/7'", await CheckFileAsync(ignored: ""));
        Assert.Equal("", await CheckFileAsync(ignored: "note"));

        async Task<string> CheckFileAsync(string ignored) =>
            TextOf(await new SwimReplay(static swim => swim.AddWorkflows<Scripted>()) { Ignored = [ignored] }.CheckFileAsync(_path));
    }

    [Fact]
    public async Task A_discarded_signal_is_not_reported()
    {
        var run = await RunAndWaitAsync(static _ => Task.CompletedTask);
        await run.SignalAsync(new SwimEvent<int>("size"), 1);
        await run.SignalAsync(new SwimEvent<int>("size"), 2);
        var first = (await _cluster.Client.GetStatusAsync(new() { WorkflowId = run.Id })).UnreceivedEvents[0];
        await _cluster.Client.DiscardSignalAsync(new() { WorkflowId = run.Id, Name = first.Name, EventId = first.EventId });

        Assert.Equal("", await CheckScriptAsync());
    }

    [Fact]
    public async Task Signals_are_downloaded_whole_beyond_one_page_and_beyond_those_that_the_status_lists()
    {
        const int Count = 110;
        var run = await RunAndWaitAsync(static _ => Task.CompletedTask);
        var note = new string('x', 20_000);
        for (var index = 0; index < Count; index++) await run.SignalAsync(new SwimEvent<string>("note").For(index), note);
        var journal = new V1.JournalFile { Run = new() { WorkflowId = run.Id } };

        await new PendingWorkDownloader(_cluster.Client, journal, default).AddAsync();

        Assert.Equal(Enumerable.Range(0, Count).Select(index => $"note/{index}"), journal.Pending.Signals.Select(signal => signal.Name));
        Assert.All(journal.Pending.Signals, signal => Assert.Equal($"\"{note}\"", signal.Json));
    }

    [Fact]
    public async Task Handlers_are_not_created()
    {
        await RunAndWaitAsync(wf => wf.CallAsync((Tools t) => t.Echo(1)));
        var created = 0;

        Assert.Equal("", await CheckScriptAsync(swim => swim.AddTasks<Tools>().Services.AddScoped<Effects>(
            _ => throw new InvalidOperationException($"Created {++created} times."))));
        Assert.Equal(0, created);
    }

    [Fact]
    public async Task A_document_may_pass_more_than_the_method_reads()
    {
        await _cluster.Client.StartAsync(
            "tasks: [{ id: m, tool: 'workflows:take', replay: true, arguments: { days: 1, quotes: { a: [{id: 1, total: 2, tax: 3}] } } }]");
        await _cluster.SettleAsync();

        Assert.Equal("", await CheckScriptAsync(static swim => swim.AddWorkflows<Methods<Original>>()));
    }

    private static string TextOf(IEnumerable<ReplayProblem> problems) =>
        string.Join('\n', problems.Select(static one => $"{one.Code}: {one.Message}"));

    private async Task<Original> PauseAsync(string run)
    {
        await _cluster.Client.PauseAsync(new() { WorkflowId = run });
        return new Original();
    }

    private Task<WorkflowHandle> RunAndWaitAsync(Func<WorkflowContext, Task> body) => _cluster.RunAsync(
        async wf =>
        {
            await body(wf);
            await wf.WaitForAsync(Scripted.Number);
        },
        name: _path);

    private async Task<WorkflowHandle> StoreAsync(string place)
    {
        _cluster.Stub("http:get", static _ => new { id = 7, total = 90, status = "ok" });
        var quotes = new Dictionary<string, Original[]> { ["tea"] = [new()] };
        var run = await (place switch
        {
            "argument" => _cluster.Client.EnqueueAsync<Methods<Original>>(m => m.TakeAsync(quotes, 1)),
            "argument before the start" =>
                _cluster.Client.EnqueueAsync<Methods<Original>>(m => m.TakeAsync(quotes, 1), new() { Delay = TimeSpan.FromDays(1) }),
            _ => _cluster.Client.EnqueueAsync<Methods<Original>>(m => m.StoreAsync(place)),
        });
        await _cluster.SettleAsync();
        if (place.Contains("child"))
            run = _cluster.Client.Workflow((await _cluster.Client.ListStepsAsync(new() { WorkflowId = run.Id })).Steps[0].ChildId);
        if (place.Contains("signal")) await run.SignalAsync(new SwimEvent<Original>("offer").For(7), new Original());
        await _cluster.SettleAsync();
        return run;
    }

    private async Task<string> CheckAsync<T>(params string[] accepted)
    {
        var replay = new SwimReplay(static swim => swim.AddWorkflows<Methods<T>>()) { AcceptUnreadMembers = accepted };
        var problems = TextOf(await replay.CheckOpenRunsAsync(_cluster.Client));
        Assert.Equal(problems, TextOf(await replay.CheckFileAsync(_path)));
        return problems;
    }

    private async Task<string> CheckScriptAsync(Action<SwimBuilder>? more = null, string ignored = "")
    {
        Action<SwimBuilder> scripted = static swim => swim.AddWorkflows<Scripted>();
        var replay = new SwimReplay(scripted + more) { MinRuns = 0, Ignored = [ignored] };
        return TextOf(await replay.CheckOpenRunsAsync(_cluster.Client));
    }
}
