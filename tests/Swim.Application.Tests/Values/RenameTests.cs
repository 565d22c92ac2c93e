using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Application.Tests.Workflows;
using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;
using Swim.V1;
using static Swim.Application.Tests.Workflows.Versions.Quotes;
using InputKind = Swim.V1.DecisionInput.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Application.Tests.Values;

/// <summary>A stored member that nothing reads, while another member gets no value, never turns into a default value.</summary>
public sealed class RenameTests
{
    private const string Stored = """{"id":7,"total":90}""";
    private const string Named = "Nothing reads the stored member 'Renamed.total', while 'amount' gets no value.";

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public async Task A_run_is_blocked_until_the_code_is_corrected(bool isSignal, bool wasReceived)
    {
        var run = new PlayedRun(wf => BillAsync<Original>(wf, isSignal, static quote => quote.Total));
        await run.DecideAsync();
        DecisionInput[] next = [new() { Kind = isSignal ? InputKind.Event : InputKind.Succeeded, Step = 1, Json = Stored }];
        if (wasReceived) await run.DecideAsync(next);

        run.Deploy(wf => BillAsync<Renamed>(wf, isSignal, static quote => quote.Amount));
        var blocked = (await run.DecideAsync(wasReceived ? [run.EndOf(2)] : next)).Failure;
        Assert.Equal("UNREADABLE_VALUE", blocked.Code);
        Assert.Contains(Named, blocked.Message);

        run.Deploy(wf => BillAsync<Mapped>(wf, isSignal, static quote => quote.Amount));
        if (!wasReceived) await run.DecideAsync(next);
        Assert.Equal("90", await run.FinishAsync());
    }

    [Theory]
    [InlineData(0, "0")]
    [InlineData(90, "UNREADABLE_VALUE: The result of the call of prices:quote")]
    public async Task A_run_continues_only_if_it_has_already_acted_on_the_default_value(int billed, string expected)
    {
        var run = new PlayedRun(wf => BillAsync<Original>(wf, isSignal: false, _ => billed));
        await run.DecideAsync();
        await run.DecideAsync([new() { Kind = InputKind.Succeeded, Step = 1, Json = Stored }]);
        await run.DecideAsync([run.EndOf(2)]);

        run.Deploy(wf => BillAsync<Renamed>(wf, isSignal: false, static quote => quote.Amount));

        Assert.StartsWith(expected, await run.FinishAsync());
    }

    [Theory]
    [InlineData(typeof(Reduced), Stored), InlineData(typeof(Defaulted), Stored), InlineData(typeof(Replaced), Stored)]
    [InlineData(typeof(Renamed), """{"id":7}"""), InlineData(typeof(Renamed), """{"id":7,"total":null}""")]
    public void Adding_or_removing_a_member_is_safe(Type type, string stored) =>
        Assert.Null(new Client.Values.UnreadMemberFinder(new(FlowOptions.Default.Json, null!))
            .FindRenames(stored, type, Client.Values.RenameEvidence.Possible));

    [Theory]
    [InlineData("\"10.50\"", typeof(Settable<decimal?>), true), InlineData("\"NaN\"", typeof(Settable<double?>), true)]
    [InlineData("\"text\"", typeof(Settable<decimal?>), false), InlineData("null", typeof(Limit), true)]
    [InlineData("null", typeof(InitializedLimit), true), InlineData("null", typeof(OptionalLimit), false)]
    public void A_quoted_number_or_a_null_is_renamed_if_the_new_member_would_differ(string value, Type type, bool isRename) =>
        Assert.Equal(isRename, new Client.Values.UnreadMemberFinder(new(FlowOptions.Default.Json, null!))
            .FindRenames($$"""{"old":{{value}}}""", type, Client.Values.RenameEvidence.Possible) is not null);

    [Fact]
    public async Task An_approval_from_the_dashboard_may_have_members_that_the_method_lacks()
    {
        var run = new PlayedRun(ReceiveAsync);
        await run.DecideAsync();

        await run.DecideAsync([new() { Kind = InputKind.Event, Step = 1, Json = """{"approved":true,"by":"ada","comment":"ok"}""" }]);

        Assert.Equal("True", await run.FinishAsync());

        static async Task<string> ReceiveAsync(WorkflowContext wf) => $"{(await wf.WaitForAsync(new SwimEvent<Verdict>("ok"))).Approved}";
    }

    [Theory]
    [InlineData("{ order: 7, quote: { id: 7, total: 90 } }", Named)]
    [InlineData("{ order: 7, quote: { id: 7 }, language: null }", "'a:bill.language', while 'locale' gets no value.")]
    [InlineData("{ order: 7, quote: { id: 7 }, language: de }", "'a:bill.language', while 'locale' gets no value. If you renamed the")]
    public async Task An_attempt_fails_with_both_names_and_is_retried(string arguments, string expected)
    {
        await using var cluster = new SwimTestCluster(
            static swim => swim.AddTask("a:bill", static (int order, Renamed quote, string? locale = "en") => quote.Amount));
        var run = await cluster.Client.StartAsync(
            $$"""tasks: [{ id: t, tool: 'a:bill', retry: { max_attempts: 2 }, arguments: {{arguments}} }]""");

        var failed = await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync());

        Assert.Equal(("INVALID_ARGUMENT", 2), (failed.Error?.Code, failed.Attempt));
        Assert.Contains(expected, failed.Message);
    }

    [Fact]
    public async Task The_arguments_of_a_workflow_method_block_its_run()
    {
        await using var cluster = MethodCluster.Start(more: static swim => swim.AddWorkflows<Methods<Renamed>>());
        await cluster.Client.StartAsync(
            $$"""tasks: [{ id: m, tool: 'workflows:take', replay: true, arguments: { days: 1, quotes: { a: [{{Stored}}] } } }]""");

        Assert.Contains(Named, (await Assert.ThrowsAsync<InvalidOperationException>(cluster.SettleAsync)).Message);
    }

    [Theory, InlineData("m", false), InlineData("swim-job", true)]
    public async Task Only_a_document_may_pass_more_arguments_than_a_method_lacks(string task, bool isBlocked)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddWorkflows<Noting>());
        await cluster.Client.StartAsync(
            $$"""tasks: [{ id: {{task}}, tool: 'workflows:note', replay: true, arguments: { id: 1, a: x, b: y } }]""");

        var error = await Record.ExceptionAsync(cluster.SettleAsync);

        Assert.Equal(isBlocked, error?.Message.Contains("while 'note' gets no value", StringComparison.Ordinal) ?? false);
    }

    [Fact]
    public async Task Reading_a_result_or_a_checkpoint_throws()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Prices<Original>>());
        var job = await cluster.Client.EnqueueAsync((Prices<Original> prices) => prices.Quote());
        var task = new TaskContext();
        task.Checkpoint(new Original());

        Assert.Contains(Named, (await Assert.ThrowsAsync<JsonException>(() => job.Workflow.ResultAsync<Renamed>())).Message);
        Assert.Contains(Named, Assert.Throws<JsonException>(() => task.LastCheckpoint<Renamed>()).Message);
        var contract = (JsonTypeInfo<Renamed>)JsonSerializerOptions.Web.GetTypeInfo(typeof(Renamed));
        Assert.Contains(Named, (await Assert.ThrowsAsync<JsonException>(() => job.Workflow.ResultAsync(contract))).Message);
        Assert.Equal(new Reduced(7), await job.Workflow.ResultAsync<Reduced>());
    }

    [Fact]
    public async Task A_client_with_other_names_than_the_handlers_gets_an_error()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTask("a:b", static () => new Line { UnitPrice = 9 })
            .Configure(static options => options.Json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower));
        var run = await cluster.Client.StartAsync("{ tasks: [{ id: t, tool: 'a:b' }], output: '$OUTPUT[t]' }");

        Assert.Contains("'Line.unit_price'", (await Assert.ThrowsAsync<JsonException>(() => run.ResultAsync<Line>())).Message);
    }

    private static async Task<string> BillAsync<T>(WorkflowContext wf, bool isSignal, Func<T, decimal> priceOf)
    {
        var quote = await (isSignal ? wf.WaitForAsync(new SwimEvent<T>("quote")) : wf.CallAsync<T>("prices:quote"));
        await wf.DelayAsync(TimeSpan.FromDays(1));
        return $"{await wf.CallAsync<int>("tools:echo", new { value = (int)priceOf(quote) })}";
    }

    private sealed class Noting(WorkflowContext wf)
    {
        [SwimWorkflow("note")]
        public Task NoteAsync(int id, string? note = null) => wf.DelayAsync(TimeSpan.FromDays(id + (note?.Length ?? 0)));
    }

    private sealed record Verdict(bool Approved, string? Comment, string? Note);

    private sealed record Limit(int? Max = 100);

    private sealed record OptionalLimit(int? Max = null);

    private sealed class InitializedLimit
    {
        public int? Max { get; set; } = 100;
    }

    private sealed class Line
    {
        public int UnitPrice { get; set; }
    }

    private sealed class Replaced
    {
        public int Id { get; set; }

        public int Count { get; set; }

        [JsonIgnore]
        public decimal Total { get; set; }
    }
}
