using Swim.Client.Workflows;
using Swim.Node;
using static System.TimeSpan;

namespace Swim.Application.Tests.Failures;

[Trait("Speed", "Slow")]
public sealed class KeptFailureTests
{
    [Fact]
    public async Task A_failed_job_expires_if_a_retention_is_set()
    {
        await using var cluster = Start(setsRetention: true);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(), new() { Key = "mail", Attempts = 1 });

        await cluster.AdvanceAsync(FromDays(10));

        Assert.Empty((await cluster.Client.ListAsync(new() { States = { WorkflowState.Failed } })).Workflows);
    }

    [Fact]
    public async Task A_failed_job_stays_by_default_and_releases_its_key()
    {
        await using var cluster = Start(setsRetention: false);
        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(), new() { Key = "mail", Attempts = 1 });
        await cluster.AdvanceAsync(FromDays(10));

        var second = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(), new() { Key = "mail", Attempts = 1 });
        await cluster.SettleAsync();

        var failed = await cluster.Client.ListAsync(new() { States = { WorkflowState.Failed } });
        Assert.Equal([second.Id, first.Id], failed.Workflows.Select(static run => run.WorkflowId));
        Assert.Equal(second.Id, (await cluster.Client.FindAsync("mail"))!.Id);
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(true, true)]
    [InlineData(true, false, true), InlineData(true, true, true)]
    public async Task A_failed_entity_never_restarts_empty(bool setsRetention, bool continues, bool reusesKey = false)
    {
        await using var cluster = Start(setsRetention);
        if (reusesKey)
        {
            await cluster.Client.EnqueueAsync<Account>(a => a.RunAsync(0), new() { Key = "account" });
            await cluster.Client.CancelByKeyAsync("account");
            await cluster.Client.EnqueueAsync<Account>(a => a.RunAsync(0), new() { Key = "account" });
        }

        var account = cluster.Client.Entity("account", (Account a) => a.RunAsync(0));
        await account.SignalAsync(Account.Deposit, 100);
        if (continues) await account.SignalAsync(Account.End, "continue");
        await cluster.SettleAsync();
        await account.SignalAsync(Account.End, "fail");

        await cluster.AdvanceAsync(FromDays(18));

        var rejection = await Assert.ThrowsAsync<SwimException>(() => account.SignalAsync(Account.Deposit, 1));
        Assert.Equal(SwimErrorCodes.WorkflowEnded, rejection.Code);
        Assert.Equal(WorkflowState.Failed, (await (await cluster.Client.FindAsync("account"))!.StatusAsync()).State);
    }

    [Fact]
    public async Task The_record_of_an_unknown_effect_outlives_a_retention_that_is_set()
    {
        await using var cluster = Start(setsRetention: true);
        const string Document = """
            tasks:
              - id: charge
                tool: builtin:delay
                arguments: { ms: 60000 }
                timeout_ms: 1000
                compensate: { tool: 'builtin:echo', arguments: { value: refund } }
            """;
        var id = (await cluster.Client.SubmitAsync(new() { Document = Document })).WorkflowId;

        await cluster.AdvanceAsync(FromDays(10));

        Assert.Equal(1, (await cluster.Client.GetAsync(id)).Rollback.Unknown);
    }

    [Fact]
    public async Task A_successful_run_with_an_unknown_effect_expires_only_after_that_is_waived()
    {
        await using var cluster = Start(setsRetention: true);
        const string Document = """
            tasks:
              - id: orders
                foreach: [1]
                complete: { tolerate: 1 }
                rollback: each
                tasks:
                  - id: charge
                    tool: builtin:delay
                    arguments: { ms: 60000 }
                    timeout_ms: 1000
                    compensate: { tool: 'builtin:echo', arguments: { value: refund } }
            """;
        var id = (await cluster.Client.SubmitAsync(new() { Document = Document })).WorkflowId;

        await cluster.AdvanceAsync(FromDays(10));
        var run = await cluster.Client.GetAsync(id);
        Assert.Equal((WorkflowState.Succeeded, 1), (run.State, run.Rollback.Unknown));
        await cluster.Client.WaiveAsync(new() { WorkflowId = id, TaskId = "orders" });
        await cluster.AdvanceAsync(FromDays(8));

        await Assert.ThrowsAsync<SwimException>(() => cluster.Client.GetAsync(id));
    }

    private static SwimTestCluster Start(bool setsRetention) => new(swim =>
    {
        swim.AddWorkflows<Account>().AddTasks<Mailer>();
        if (!setsRetention) return;
        swim.Services.Configure<SwimNodeOptions>(static options =>
            options.Node = static node => node with { Forgetting = node.Forgetting with { Retention = FromDays(7) } });
    });

    public sealed class Mailer
    {
        [SwimTask("kept:mail")]
        public void Send() => throw new IOException("The mail server is down.");
    }

    public sealed class Account(WorkflowContext wf)
    {
        public static readonly SwimEvent<int> Deposit = new("deposit");
        public static readonly SwimEvent<string> End = new("end");

        [SwimWorkflow("kept-account")]
        public async Task RunAsync(int balance)
        {
            string? ending = null;
            wf.On(Deposit, amount => balance += amount);
            wf.On(End, how => ending = how);
            await wf.WaitUntilAsync(() => ending is not null);
            if (ending == "fail") await wf.CallAsync((Mailer m) => m.Send(), new StepOptions { Attempts = 1 });
            wf.ContinueAs((Account a) => a.RunAsync(balance));
        }
    }
}
