using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

public sealed class HandlerChangeTests
{
    [Fact]
    public async Task Work_under_an_alias_reaches_the_handler()
    {
        await using var cluster = Clusters.Mailing(out var journal);

        await (await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'mail:deliver', arguments: { orderId: 7 } }]")).ResultAsync();

        Assert.Equal(["send 7 en"], journal.Lines);
    }

    [Fact]
    public async Task Arguments_that_do_not_fit_are_retried()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Patient>());

        var job = await cluster.Client.EnqueueAsync<IOldMailer>(m => m.Send("seven"), new() { Attempts = 3 });
        var task = await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'mail:send', retry: { max_attempts: 3 } }]");
        var record = await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'mail:patient', retry: { max_attempts: 3 } }]");

        await AssertFailsAsync(job, 3, "the argument 'orderId' does not fit Int32. It takes orderId (Int32), locale (String).");
        await AssertFailsAsync(task, 3, "the argument 'orderId' is missing");
        await AssertFailsAsync(record, 3, "the argument 'to' is missing");
    }

    [Fact]
    public async Task Work_that_nobody_serves_is_warned_of_after_five_minutes_and_then_each_hour()
    {
        var log = new KeptLines();
        await using var cluster = Clusters.Mailing(out _, swim => swim.Services.AddSingleton<ILoggerProvider>(log));

        await cluster.Client.StartAsync("tasks: [{ id: a, tool: 'male:send' }, { id: b, tool: 'male:send' }]");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.DoesNotContain(log.All, static line => line.Event == 1117);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));
        var warning = Assert.Single(log.All, static line => line.Event == 1117);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(80));

        Assert.Contains("2 tasks wait for male:send", warning.Text);
        Assert.Contains("Did you mean 'mail'?", warning.Text);
        Assert.Equal(2, log.All.Count(static line => line.Event == 1117));
    }

    [Fact]
    public void A_service_among_the_parameters_and_a_wrong_alias_stop_the_start()
    {
        var refusal = Assert.Throws<InvalidOperationException>(() => Clusters.Mailing(out _, static swim => swim.AddTasks<Wrong>()
            .AddTask("mail:deliver", static () => 1).AddTask("a:fine", static (int id, IEnumerable<string> names) => id)));

        Assert.Contains("Wrong.Run: its parameter 'journal' is a service", refusal.Message);
        Assert.Contains("'old name' cannot be the name of a task", refusal.Message);
        Assert.Contains("Mailer.Send and AddTask(\"mail:deliver\") handle 'mail:deliver'", refusal.Message);
        Assert.DoesNotContain("a:fine", refusal.Message);
    }

    [Fact]
    public async Task A_lambda_takes_arguments_by_the_names_of_its_parameters()
    {
        await using var cluster = new SwimTestCluster(
            static swim => swim.AddTask("a:sum", static (int left, int right = 10) => left + right));

        var run = await cluster.Client.StartAsync("{ tasks: [{ id: t, tool: 'a:sum', arguments: { left: 1 } }], output: '$OUTPUT[t]' }");

        Assert.Equal(11, await run.ResultAsync<int>());
    }

    private static async Task AssertFailsAsync(WorkflowHandle run, int attempts, string words)
    {
        var failed = await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync());
        Assert.Equal(("INVALID_ARGUMENT", attempts), (failed.Error?.Code, failed.Attempt));
        Assert.Contains(words, failed.Message);
    }

    private interface IOldMailer
    {
        [SwimTask("mail:send")]
        void Send(string orderId);
    }

    private sealed class Patient
    {
        [SwimTask("mail:patient")]
        public static string Run(Letter letter) => letter.To;
    }

    private sealed class Wrong
    {
        [SwimTask("mail:wrong", Aliases = ["old name"])]
        public static void Run(int id, Journal journal) => journal.Add($"{id}");
    }
}
