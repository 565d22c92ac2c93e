using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Failures;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

public sealed class HeaderTests
{
    private static readonly Dictionary<string, string> Acme = new() { ["tenant"] = "acme" };

    [Fact]
    public async Task Steps_children_undos_and_jobs_of_an_attempt_get_the_headers()
    {
        var seen = new Journal();
        await using var cluster = Clusters.Mailing(out _, swim => swim.AddTasks<Billing>().AddTasks<Starter>()
            .Use((task, next) =>
            {
                seen.Add($"{task.HandlerName} {task.Headers["tenant"]}");
                return next();
            })
            .Services.AddSingleton(new Outages { ["ship 7"] = "DECLINED" }));
        var flow = Billing.Reserving.Undo(Flow.Step((Billing b, Hold hold) => b.Release(hold.Id)))
            .Bind(Flow.Step((Starter s, Hold hold) => s.Start(hold.Order))).Then(Billing.Shipping);

        await cluster.Client.StartAsync(flow, 7, new() { Headers = Acme });
        await cluster.SettleAsync();

        string[] handlers = ["billing:charge", "mail:send", "shop:ship", "shop:start", "stock:release", "stock:reserve"];
        Assert.Equal(handlers.Select(static name => $"{name} acme"), seen.Lines.Order());
    }

    [Fact]
    public async Task A_callback_gets_the_scope_of_the_interface_or_the_attempt_or_else_a_new_one()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants().AddTasks<Starter>());
        cluster.Services.GetRequiredService<Tenant>().Id = "the root";

        await using (var scope = cluster.Services.ScopeOf("acme")) await scope.Jobs().EnqueueAsync<Starter>(s => s.Forward(7));
        await cluster.SettleAsync();
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.Services.GetRequiredService<ISwimJobs>().EnqueueAsync<Mailer>(m => m.Once());
        await cluster.SettleAsync();

        Assert.Equal(["shop:forward for acme", "mail:send for acme", "mail:once for nobody", "mail:once for nobody"], journal.Attempts());
    }

    [Fact]
    public async Task A_header_of_the_call_wins_over_a_callback()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTenants());
        await using var scope = cluster.Services.ScopeOf("acme");

        var headers = new Dictionary<string, string> { ["tenant"] = "zenith" };
        await scope.Jobs().EnqueueAsync<Mailer>(m => m.Once(), new() { Headers = headers });
        await cluster.SettleAsync();

        Assert.Equal(["mail:once for zenith"], journal.Attempts());
    }

    [Fact]
    public async Task A_callback_runs_once_for_each_call_and_not_for_declared_schedules()
    {
        var calls = new Journal();
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.AddTenants()
            .OnEnqueue((job, _) => calls.Add($"{job.Name} {job.Key} {job.IsSchedule}"))
            .AddSchedule<Mailer>("declared", "0 2 * * *", m => m.Digest(SwimJob.Tick)));
        var batch = cluster.Client.NewBatch();

        batch.Enqueue<Mailer>(m => m.Once(), new() { Key = "k" });
        await batch.SubmitAsync();
        await batch.SubmitAsync();
        await cluster.Client.StartAsync(Flow.Identity<int>(), 7);
        await using var scope = cluster.Services.ScopeOf("acme");
        await scope.Jobs().SetScheduleAsync<Mailer>("set", "0 3 * * *", m => m.Send(7));
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(["mail:once k False", "flow  False", "set  True"], calls.Lines);
        Assert.Equal(["mail:once for nobody", "mail:digest for nobody", "mail:send for acme"], journal.Attempts());
    }

    [Fact]
    public async Task A_callback_that_throws_stores_nothing()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.OnEnqueue(static (_, _) => throw new IOException()));

        await Assert.ThrowsAsync<IOException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { Key = "k" }));

        Assert.Null(await cluster.Client.FindAsync("k"));
    }

    [Fact]
    public async Task Baggage_arrives_without_the_entries_that_are_too_large()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.PropagateBaggage().AddTasks<Starter>());
        await cluster.SettleAsync();
        using var request = new Activity("request").AddBaggage("user id", "a=b, ü;").AddBaggage("large", new string('x', 5_000)).Start();

        var job = await cluster.Client.EnqueueAsync((Starter _) => Starter.Baggage());

        Assert.Equal("[user id, a=b, ü;]", await job.ResultAsync());
    }

    [Fact]
    public async Task A_job_does_not_run_in_a_process_that_lacks_its_culture()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.PropagateCulture());
        await cluster.SettleAsync();
        CultureInfo.CurrentCulture = new NamedCulture("tlh-QO");

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new JobOptions { Attempts = 2 });

        var failure = await Assert.ThrowsAsync<WorkflowFailedException>(() => job.ResultAsync<object>());
        Assert.Matches("CULTURE_UNAVAILABLE.*the culture 'tlh-QO'", failure.Message);
        Assert.Empty(journal.Lines);
    }

    [Fact]
    public async Task A_culture_that_does_not_fit_in_the_headers_fails_the_call()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.PropagateCulture());
        var headers = Enumerable.Range(0, 64).ToDictionary(static number => $"h{number}", static _ => "x");

        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { Headers = headers }));
    }

    public sealed class Starter(SwimClient swim)
    {
        [SwimTask("shop:baggage")]
        public static string Baggage() => string.Concat(Activity.Current!.Baggage);

        [SwimTask("shop:forward")]
        public async Task Forward(int order) => await swim.EnqueueAsync<Mailer>(m => m.Send(order));

        [SwimTask("shop:start")]
        public async Task<TaskResult<int>> Start(int order)
        {
            await Forward(order);
            return TaskResult.Workflow(Billing.Charging, new Hold(order, ""));
        }
    }

    private sealed class NamedCulture(string name) : CultureInfo("")
    {
        public override string Name => name;
    }
}
