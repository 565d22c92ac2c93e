using FsCheck.Xunit;
using Swim.Application.Tests.Outbox;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Keys;

/// <summary>Compares an application with <see cref="KeyModel"/> over random sequences of calls with one key.</summary>
[Collection(nameof(Databases))]
public sealed class KeyModelTests(Databases databases)
{
    private const string Key = "price-7";

    private static readonly KeyRule[] ReusableRules = [KeyRule.SkipWhileOpen, KeyRule.SkipUntilStarted, KeyRule.Replace];

    // Repeated entries are more likely. Too many cancellations would leave few jobs to compare.
    private static readonly Step[] Steps =
    [
        Step.Enqueue, Step.Enqueue, Step.Batch, Step.AddRow, Step.AddRow, Step.AddRow, Step.Save, Step.Save, Step.Save,
        Step.End, Step.End, Step.End, Step.End, Step.End, Step.BulkRetry, Step.BulkRetry, Step.Cancel,
    ];

    private enum Step
    {
        Enqueue,
        Batch,
        AddRow,
        Save,
        End,
        BulkRetry,
        Cancel,
    }

    [Property(MaxTest = 5, StartSize = 30, EndSize = 50, Replay = "1,3"), Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public Task A_few_sequences_follow_the_model((byte Step, byte Choice)[] steps) => RunAsync(ReusableRules, steps);

    [Property(MaxTest = 80, StartSize = 30, EndSize = 60, Replay = "2,5"), Trait("Speed", "Long")]
    public Task Mixed_rules_follow_the_model((byte Step, byte Choice)[] steps) => RunAsync(ReusableRules, steps);

    [Property(MaxTest = 20, StartSize = 10, EndSize = 20, Replay = "3,7"), Trait("Speed", "Long")]
    public Task The_default_rule_follows_the_model((byte Step, byte Choice)[] steps) => RunAsync([KeyRule.Once], steps);

    [Property(MaxTest = 50, StartSize = 30, EndSize = 60, Replay = "4,9"), Trait("Speed", "Long")]
    public async Task Under_Replace_an_older_argument_never_follows_a_newer_one((byte Step, byte Choice)[] steps)
    {
        var started = await RunAsync([KeyRule.Replace], steps, endings: [Ending.Succeed, Ending.Fail, Ending.RetryLater]);
        Assert.Equal(started.Order(), started);
    }

    private static JobOptions OptionsOf(KeyCall call) =>
        new() { Key = Key, IfKeyExists = call.Rule!.Value, Attempts = 100, Backoff = TimeSpan.FromDays(1) };

    private static async Task BulkRetryAsync(SwimClient client)
    {
        var failed = await client.ListAsync(new() { States = { WorkflowState.Failed } });
        foreach (var job in BulkOrder.RetryGroups(failed.Workflows, static job => job.WorkflowId).SelectMany(static group => group))
        {
            var error = await Record.ExceptionAsync(() => client.RetryAsync(new() { WorkflowId = job.WorkflowId, Bulk = true }));
            Assert.True(error is null or SwimException { Code: SwimErrorCodes.Outdated or SwimErrorCodes.KeyTaken }, $"{error}");
        }
    }

    private async Task<List<int>> RunAsync(KeyRule[] rules, (byte Step, byte Choice)[] steps, Ending[]? endings = null)
    {
        var control = new Control();
        await using var shop = Shops.Start(
            await databases.NewAsync(Databases.Sqlite), more: swim => swim.AddTasks<Prices>().Services.AddSingleton(control));
        await using var first = shop.Services.CreateAsyncScope();
        await using var second = shop.Services.CreateAsyncScope();
        ShopDb[] contexts = [first.ServiceProvider.GetRequiredService<ShopDb>(), second.ServiceProvider.GetRequiredService<ShopDb>()];
        var run = new Run(shop, control, contexts, rules, endings ?? Enum.GetValues<Ending>());
        await shop.SettleAsync();
        foreach (var (step, choice) in steps) await run.TakeAsync(Steps[step % Steps.Length], choice);
        return control.Started;
    }

    internal sealed class Control
    {
        /// <summary>The delayed job that the running handler waits for. That is the only wait that a test cluster allows.</summary>
        public string Gate { get; set; } = "";

        public List<int> Started { get; } = [];

        public string LastJob { get; set; } = "";

        public (Ending Ending, KeyCall Next) Order { get; set; }
    }

    internal sealed class Prices(Control control, SwimClient jobs)
    {
        [SwimTask("prices:gate")]
        public void OpenGate() => control.Gate = "";

        // It ignores cancellation, so the next job has to wait for it.
        [SwimTask("prices:publish")]
        public async Task PublishAsync(int argument, TaskContext task)
        {
            control.Started.Add(argument);
            control.LastJob = task.WorkflowId;
            var gate = await jobs.EnqueueAsync<Prices>(p => p.OpenGate(), new() { Delay = TimeSpan.FromDays(30) });
            control.Gate = gate.Id;
            await gate.EndAsync();
            var (ending, next) = control.Order;
            if (ending == Ending.EnqueueNext)
                await jobs.EnqueueAsync<Prices>(p => p.PublishAsync(next.Argument, default!), OptionsOf(next));
            else if (ending != Ending.Succeed) throw new TaskFailedException("DOWN", "down") { Retryable = ending == Ending.RetryLater };
        }
    }

    private sealed class Run(SwimTestCluster shop, Control control, ShopDb[] contexts, KeyRule[] rules, Ending[] endings)
    {
        private readonly KeyModel _model = new();
        private readonly List<KeyCall>[] _unsaved = [[], []];
        private readonly List<string> _log = [];
        private int _time;

        public async Task TakeAsync(Step step, byte choice)
        {
            var call = new KeyCall(++_time, step == Step.Cancel ? null : rules[choice % rules.Length]);
            var (context, variant) = (choice / 3 % 2, choice / 6);
            _log.Add($"{_time}: {step} {call.Rule} context {context} variant {variant}");
            await (step switch
            {
                Step.Enqueue => CallAsync(call),
                Step.Cancel when variant % 2 == 0 => CallAsync(call),
                Step.AddRow or Step.Cancel => AddRowAsync(context, call),
                Step.Batch => SubmitBatchAsync([call, new KeyCall(++_time, rules[variant % rules.Length])]),
                Step.Save => SaveAsync(context),
                Step.End => EndAsync(endings[variant % endings.Length], call),
                _ => RetryAsync(),
            });
            await shop.AdvanceExactlyAsync(TimeSpan.FromSeconds(1));
            if (_model.Started.SequenceEqual(control.Started)) return;
            Assert.Fail($"Expected {string.Join(' ', _model.Started)}, but got {string.Join(' ', control.Started)} after:\n"
                + string.Join('\n', _log));
        }

        private Task CallAsync(KeyCall call)
        {
            _model.Apply(call);
            return call.Rule is null
                ? shop.Client.CancelByKeyAsync(Key)
                : shop.Client.EnqueueAsync<Prices>(p => p.PublishAsync(call.Argument, default!), OptionsOf(call));
        }

        private Task AddRowAsync(int context, KeyCall call)
        {
            _unsaved[context].Add(call);
            if (call.Rule is null) contexts[context].Cancel(Key);
            else contexts[context].Enqueue<Prices>(p => p.PublishAsync(call.Argument, default!), OptionsOf(call));
            return Task.CompletedTask;
        }

        private async Task SubmitBatchAsync(List<KeyCall> calls)
        {
            calls.ForEach(_model.Apply);
            var batch = shop.Client.NewBatch();
            foreach (var call in calls) batch.Enqueue<Prices>(p => p.PublishAsync(call.Argument, default!), OptionsOf(call));
            Assert.All(await batch.SubmitAsync(), static result => Assert.True(result.IsStored));
        }

        private async Task SaveAsync(int context)
        {
            _model.Save(_unsaved[context]);
            _unsaved[context].Clear();
            await contexts[context].SaveChangesAsync();
        }

        private async Task EndAsync(Ending ending, KeyCall next)
        {
            if (_model.IsRunning)
            {
                _model.End(ending, next);
                control.Order = (ending, next);
                await shop.Client.RescheduleAsync(new() { WorkflowId = control.Gate });
            }
            else if (control.LastJob.Length > 0)
            {
                _model.EndRetryDelay();
                await shop.Client.RescheduleAsync(new() { WorkflowId = control.LastJob });
            }
        }

        private Task RetryAsync()
        {
            _model.BulkRetry(_time);
            return BulkRetryAsync(shop.Client);
        }
    }
}
