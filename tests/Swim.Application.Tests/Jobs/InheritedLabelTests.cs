using Swim.Client.Workflows;

namespace Swim.Application.Tests.Jobs;

public sealed class InheritedLabelTests
{
    private static readonly JobOptions OfCustomer = new() { Labels = Labels("customer", "42") };

    [Fact]
    public async Task Follow_up_work_has_the_labels_of_the_first_job()
    {
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.AddTasks<Orders>().AddWorkflows<Shipping>().OnFailedForGood<Orders>((o, f) => o.Alert(f)));

        var first = await cluster.Client.EnqueueAsync<Orders>(o => o.Accept(), OfCustomer);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), new JobOptions { After = first.Id });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(4));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var found = await cluster.Client.ListAsync(new() { Labels = { "customer=42" } });
        Assert.Equal(
            ["accept", "alert", "once", "send", "ship", "write"],
            found.Workflows.Select(static run => run.Name.Split(':')[^1]).Order());
        Assert.Contains("0 headers", journal.Lines);
        var overridden = Assert.Single((await cluster.Client.ListAsync(new() { Labels = { "customer=43" } })).Workflows);
        Assert.Equal("mail:send", overridden.Name);
    }

    [Fact]
    public async Task The_labels_of_a_schedule_are_inherited_except_for_its_name()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Orders>());

        await cluster.Client.SetScheduleAsync<Orders>("manual", SwimCron.Never, o => o.Pack(), new() { Labels = OfCustomer.Labels });
        await cluster.Client.TriggerScheduleAsync(new() { Name = "manual" });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var mail = Assert.Single((await cluster.Client.ListAsync(new() { NamePrefix = "mail:write" })).Workflows);
        Assert.Equal(["customer=42"], mail.Labels.Select(static label => $"{label.Key}={label.Value}"));
    }

    [Fact]
    public async Task Full_headers_and_a_malformed_header_lose_no_label()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Orders>());

        await cluster.Client.EnqueueAsync<Orders>(o => o.Pack(), OfCustomer with { Headers = Labels("a", new string('x', 4_090)) });
        await cluster.Client.EnqueueAsync<Mailer>(
            m => m.Send(1), new JobOptions { Headers = Labels("swim-labels", "=\nno value\nbad name=1\nschedule=x\ngood=1") });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Contains("write ada packed", journal.Lines);
        Assert.Equal(["pack", "write"], await NamesOfAsync(cluster.Client, "customer=42"));
        var mail = Assert.Single((await cluster.Client.ListAsync(new() { NamePrefix = "mail:send" })).Workflows);
        Assert.Equal(["good"], mail.Labels.Keys);
    }

    [Fact]
    public async Task A_label_that_overrides_an_inherited_one_is_passed_on_instead()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Orders>());

        await cluster.Client.EnqueueAsync<Orders>(o => o.Delegate(), OfCustomer);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(["delegate"], await NamesOfAsync(cluster.Client, "customer=42"));
        Assert.Equal(["pack", "send", "write"], await NamesOfAsync(cluster.Client, "customer=43"));
    }

    [Fact]
    public async Task An_entity_does_not_inherit_from_its_first_caller()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Orders>().AddWorkflows<Stock>());

        await cluster.Client.EnqueueAsync<Orders>(o => o.Reserve(), OfCustomer);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(2, (await cluster.Client.ListAsync(new() { NamePart = "stock" })).Workflows.Count);
        Assert.Equal(["reserve", "take"], await NamesOfAsync(cluster.Client, "customer=42"));
    }

    private static async Task<IEnumerable<string>> NamesOfAsync(SwimClient client, string label) =>
        (await client.ListAsync(new() { Labels = { label } })).Workflows.Select(static run => run.Name.Split(':')[^1]).Order();

    private static Dictionary<string, string> Labels(string name, string value) => new() { [name] = value };

    public sealed class Orders(SwimClient client, Journal journal)
    {
        [SwimTask("labeled:accept")]
        public async Task Accept(TaskContext? task = null)
        {
            journal.Add($"{task!.Headers.Count} headers");
            await client.EnqueueAsync<Shipping>(s => s.RunAsync());
            await client.EnqueueAsync<Mailer>(m => m.Send(2), new JobOptions { Labels = Labels("customer", "43") });
        }

        [SwimTask("labeled:pack")]
        public async Task Pack() => await client.EnqueueAsync<Mailer>(m => m.Write(new Letter("ada", "packed")));

        [SwimTask("labeled:delegate")]
        public async Task Delegate()
        {
            var pack = await client.EnqueueAsync<Orders>(o => o.Pack(), new JobOptions { Labels = Labels("customer", "43") });
            await client.EnqueueAsync<Mailer>(m => m.Send(1), new JobOptions { After = pack.Id });
        }

        [SwimTask("labeled:reserve")]
        public async Task Reserve()
        {
            await client.Entity("apples", (Stock s) => s.RunAsync()).SignalAsync(Stock.Taken, 1);
            await client.EnqueueAsync<Stock>(s => s.TakeAsync());
        }

        [SwimTask("labeled:alert")]
        public void Alert(JobFailure failure) => journal.Add(failure.Name);
    }

    public sealed class Stock(WorkflowContext wf)
    {
        public static readonly SwimEvent<int> Taken = new("taken");

        [SwimWorkflow("stock")]
        public async Task RunAsync() => await wf.WaitForAsync(Taken);

        [SwimWorkflow("take")]
        public async Task TakeAsync() => await wf.Entity("pears", (Stock s) => s.RunAsync()).SignalAsync(Taken, 1);
    }

    public sealed class Shipping(WorkflowContext wf)
    {
        [SwimWorkflow("ship")]
        public async Task RunAsync()
        {
            await wf.CallAsync((Orders o) => o.Pack());
            await wf.EnqueueAsync<Mailer>(m => m.Once());
        }
    }
}
