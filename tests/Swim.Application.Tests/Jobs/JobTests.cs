namespace Swim.Application.Tests.Jobs;

public sealed class JobTests
{
    [Fact]
    public async Task An_argument_may_call_a_method_of_spans()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        int[] german = [7, 8];

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7, german.Contains(7) ? "de" : "en"));
        await cluster.SettleAsync();

        Assert.Equal(["send 7 de"], journal.Lines);
    }

    [Fact]
    public async Task A_job_calls_its_method_with_the_values_of_the_call()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var order = 7;

        var first = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(order));
        order++;
        var second = await cluster.Client.EnqueueAsync((Mailer m) => m.Send(order + 1, "de"));

        Assert.Equal(new Receipt(9, "de"), await second.ResultAsync());
        Assert.Equal(["send 7 en", "send 9 de"], journal.Lines.Order());
        Assert.Equal("mail:send", (await first.StatusAsync()).Name);
    }

    [Theory, InlineData("$INPUT"), InlineData("${{ 1 + $RUN }} $OUTPUT[x] $SECRET[key]"), InlineData("$$ \"'\\\n{{ }}")]
    public async Task A_text_stays_text(string text)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var options = new JobOptions { ConcurrencyKey = text.ReplaceLineEndings(" ") };

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1, text), options);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Write(new Letter("ada", text)), options);
        await cluster.SettleAsync();

        Assert.Equal([$"send 1 {text}", $"write ada {text}"], journal.Lines.Order());
    }

    [Fact]
    public async Task Lists_ids_and_defaults_arrive()
    {
        await using var cluster = Clusters.Mailing(out _);
        var (to, id) = (new[] { "a", "b" }, Guid.NewGuid());
        const string Arguments = "{ TO: [c], id: 00000000-0000-0000-0000-000000000001 }";

        var job = await cluster.Client.EnqueueAsync((Mailer m) => m.List(to, id, DayOfWeek.Monday, "n"));
        var byHand = await cluster.Client.StartAsync(
            $"{{ tasks: [{{ id: t, tool: 'mail:list', arguments: {Arguments} }}], output: '$OUTPUT[t]' }}");

        Assert.Equal($"0 a+b {id} Monday n", await job.ResultAsync());
        Assert.Equal("0 c 00000000-0000-0000-0000-000000000001 Friday ", await byHand.ResultAsync<string>());
    }

    [Fact]
    public async Task A_job_starts_after_its_delay_or_at_its_time()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var at = new DateTimeOffset(2026, 1, 3, 9, 0, 0, TimeSpan.FromHours(2));
        var now = cluster.Time.GetUtcNow();

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = TimeSpan.FromHours(1) });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), new() { At = at });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(3), new() { Delay = TimeSpan.FromHours(-1) });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(4), new() { At = DateTimeOffset.MinValue });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(59));
        Assert.Equal(["send 3 en", "send 4 en"], journal.Lines.Order());
        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines.Skip(2));
        Clusters.AssertSoonAfter(now.AddHours(1), journal.Times[2]);
        Clusters.AssertSoonAfter(at, journal.Times[3]);
    }

    [Fact]
    public async Task A_job_has_15_attempts_in_about_four_hours_and_is_then_failed_also_after_a_delay()
    {
        await using var cluster = Clusters.Mailing(out var journal);

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Delay = TimeSpan.FromMinutes(1) });
        await cluster.AdvanceAsync(TimeSpan.FromHours(6));

        Assert.Equal(15, journal.Lines.Count);
        Assert.InRange((journal.Times[^1] - journal.Times[0]).TotalHours, 3.5, 4.5);
        Assert.Equal(WorkflowState.Failed, await job.StateAsync());
    }

    [Fact]
    public async Task The_attribute_overrides_the_default_and_the_options_override_both()
    {
        await using var cluster = Clusters.Mailing(out _);

        var once = await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        var thrice = await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Attempts = 3 });

        Assert.Equal(1, (await Assert.ThrowsAsync<WorkflowFailedException>(() => once.ResultAsync())).Attempt);
        Assert.Equal(3, (await Assert.ThrowsAsync<WorkflowFailedException>(() => thrice.ResultAsync())).Attempt);
    }

    [Fact]
    public async Task Priority_labels_and_namespace_count()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.Configure(static options => options.Slots = 1));
        var usual = new JobOptions { At = Clusters.Start.AddHours(1), Namespace = "team", ConcurrencyKey = "one" };
        var labels = new Dictionary<string, string> { ["customer"] = "ada" };

        for (var order = 1; order <= 4; order++) await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(order), usual);
        var urgent = await cluster.Client.EnqueueAsync<Mailer>(
            m => m.Send(9), usual with { Priority = SwimPriority.Critical, Labels = labels });
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Contains("send 9 en", journal.Lines.Take(2));
        var found = await cluster.Client.ListAsync(new() { Namespace = "team", Labels = { "customer=ada" } });
        Assert.Equal(urgent.Id, Assert.Single(found.Workflows).WorkflowId);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Delayed_jobs_do_not_count_against_the_queue()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim =>
            Node.SwimNodeRegistration.AddSwimNode(
                swim.Services, static options => options.Node = static node => node with { MaxQueued = 5 }));

        for (var order = 0; order < 20; order++)
            await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(order), new() { Delay = TimeSpan.FromDays(1) });
        await cluster.Client.StartAsync(
            "tasks: [" + string.Join(',', "abcde".Select(static id => $"{{ id: {id}, tool: 'no:body' }}")) + "]");
        var full = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.EnqueueAsync<Mailer>(m => m.Send(99)));
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal("QUEUE_FULL", full.Code);
        Assert.Contains("Swim:Node:MaxQueued", full.Message);
        Assert.Equal(20, journal.Lines.Count);
    }

    [Fact]
    public async Task What_cannot_be_a_job_is_told_at_the_call()
    {
        await using var cluster = Clusters.Mailing(out _);
        var swim = cluster.Client;
        var loop = new List<object>();
        loop.Add(loop);

        await AssertRefusedAsync("needs exactly one [SwimTask", () => swim.EnqueueAsync<Mailer>(m => m.Unmarked()));
        await AssertRefusedAsync("must be one call of a method of Mailer", () => swim.EnqueueAsync<Mailer>(m => m.Send(1).Wait()));
        await AssertRefusedAsync("arguments are evaluated now", () => swim.EnqueueAsync<Mailer>(m => m.Send(m.GetHashCode())));
        await AssertRefusedAsync("'value' of mail:any cannot be written as JSON", () => swim.EnqueueAsync<Mailer>(m => m.Any(1, loop)));
        await AssertRefusedAsync("Pass an ID", () => swim.EnqueueAsync<Mailer>(m => m.Any(1, typeof(int))));
        await AssertRefusedAsync(
            "not both", () => swim.EnqueueAsync<Mailer>(m => m.Once(), new() { Delay = TimeSpan.Zero, At = Clusters.Start }));
        await AssertRefusedAsync("Attempts (0)", () => swim.EnqueueAsync<Mailer>(m => m.Once(), new() { Attempts = 0 }));
        await AssertRefusedAsync("up to 3650 days", () => swim.EnqueueAsync<Mailer>(m => m.Once(), new() { Delay = TimeSpan.MaxValue }));
        await AssertRefusedAsync("too far ahead", () => swim.EnqueueAsync<Mailer>(m => m.Once(), new() { At = DateTimeOffset.MaxValue }));
        await AssertRefusedAsync("Key must have", () => swim.EnqueueAsync<Mailer>(m => m.Once(), new() { Key = "" }));
        var tick = await Assert.ThrowsAsync<InvalidOperationException>(() => swim.EnqueueAsync<Mailer>(m => m.Digest(SwimJob.Tick)));
        Assert.Contains("AddSchedule", tick.Message);
        Assert.Empty((await swim.ListAsync(new())).Workflows);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Arguments_that_no_task_can_take_are_refused_at_the_call_and_needless_escapes_do_not_count()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.Configure(static o => o.Json.Encoder = null));
        var (tooLarge, escaped) = (new string('x', 2 << 20), new string('<', (2 << 20) - 100));

        await AssertRefusedAsync("Pass an ID", () => cluster.Client.EnqueueAsync<Mailer>(m => m.Any(1, tooLarge)));
        await AssertRefusedAsync("2 MiB", () => cluster.Client.EnqueueAsync<Mailer>(m => m.Write(new Letter("ada", tooLarge))));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Any(1, escaped));
        await cluster.SettleAsync();

        Assert.Single(journal.Lines);
    }

    [Fact]
    public async Task A_job_has_the_json_options_of_the_handlers()
    {
        await using var cluster = Clusters.Mailing(out _, static swim =>
            swim.Configure(static options => options.Json.PropertyNamingPolicy = System.Text.Json.JsonNamingPolicy.KebabCaseUpper));

        var job = await cluster.Client.EnqueueAsync((Mailer m) => m.Send(7, "fr"));

        Assert.Equal(new Receipt(7, "fr"), await job.ResultAsync());
        Assert.Equal(
            """{"ORDER-ID":7,"LOCALE":"fr"}""", (await cluster.Client.GetInputAsync(new() { WorkflowId = job.Workflow.Id })).InputJson);
    }

    [Fact]
    public async Task Jobs_need_language_level_6_and_flows_no_more_than_2()
    {
        await using var cluster = Clusters.Mailing(out _);
        var all = new JobOptions { Delay = TimeSpan.FromHours(1), Priority = SwimPriority.Low, ConcurrencyKey = "k" };
        var step = Flow.Step((Mailer m, int order) => m.Send(order)).WithConcurrency(2, order => order).WithRate(1, TimeSpan.FromHours(1));
        var each = Flow.Identity<int>().TryWaitFor(new SwimEvent<string>("go"), TimeSpan.FromDays(1), by: order => order);
        var flow = Flow.Identity<int[]>().ForEach(step.Zip(each), tolerate: 1).Finally(Flow.Identity<int[]>().Delay(TimeSpan.FromDays(1)));

        WorkflowHandle[] runs =
            [await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), all), (await cluster.Client.StartAsync(flow, [1, 2])).Workflow];

        foreach (var (run, level) in runs.Zip([6, 2]))
            Assert.StartsWith($"{{\"$level\":{level},", (await cluster.Client.GetInputAsync(new() { WorkflowId = run.Id })).DocumentJson);
    }

    private static async Task AssertRefusedAsync(string words, Func<Task> call) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<ArgumentException>(call)).Message);
}
