using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Simulation.Tests.Upsets;

/// <summary>Unlike those of a test cluster, these planners wake every ten minutes during a long wait, as real ones do.</summary>
[Trait("Speed", "Slow")]
public sealed class UpsetRetryTests
{
    private const string Retried = """ "tool":"shop:work","retry":{"max_attempts":100,"backoff_ms":0,"max_backoff_ms":0}""";
    private const string Job = $$"""{"tasks":[{"id":"a",{{Retried}}}]}""";
    private const string Undone = $$$"""
        {"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1},"compensate":{ {{{Retried}}} }},
                  {"id":"b","depends_on":["a"],"tool":"builtin:fail","arguments":{"message":"no"}}]}
        """;

    private static readonly TaskFailure Quota = new("QUOTA", "", Retryable: true, TimeSpan.FromDays(30));

    public static TheoryData<Upset> Upsets => [.. Enum.GetValues<Upset>()];

    [Theory, MemberData(nameof(Upsets))]
    [Trait("Speed", "Long")]
    public void A_task_and_an_undo_wait_as_long_as_asked_and_a_deleted_one_never_returns(Upset upset)
    {
        var cluster = new UpsetCluster(upset) { Handler = static _ => Quota };
        var dueMs = cluster.NowMs + (long)Quota.RetryAfter.TotalMilliseconds;
        var (job, undone, deleted) = (cluster.Submit("job", Job), cluster.Submit("undone", Undone), cluster.Submit("deleted", Job));
        cluster.Run(2);
        cluster.Handler = static _ => null;
        Assert.Null(cluster.Ask(new CancelCommand("default", deleted)) as Refused);
        cluster.Run(2);
        Assert.Null(cluster.Ask(new DeleteCommand("default", deleted)) as Refused);

        cluster.Suffer();
        cluster.Run(30);
        cluster.Skip(TimeSpan.FromDays(2));
        cluster.Skip(TimeSpan.FromMilliseconds(dueMs - cluster.NowMs - 30_000));
        cluster.Run(15);

        Assert.Equal(5, cluster.Attempts.Count);
        Assert.All(cluster.Attempts.Skip(3), attempt => Assert.InRange(attempt.AtMs - dueMs, 0, 3_000));
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(job));
        Assert.True(cluster.StateOf(undone).IsTerminal());
    }

    [Theory, MemberData(nameof(Upsets))]
    public void Good_inputs_get_past_a_breaker_that_holds_bad_and_deleted_ones(Upset upset)
    {
        var cluster = new UpsetCluster(upset) { Handler = static arguments => IsGood(arguments) ? null : new("BAD", "", Retryable: true) };
        var bad = Enumerable.Range(0, 12).Select(number => cluster.Submit($"bad{number}", Guarded("bad"))).ToList();
        foreach (var id in bad.Skip(6)) Assert.Null(cluster.Ask(new CancelCommand("default", id)) as Refused);
        cluster.Run(1);
        foreach (var id in bad.Skip(6)) Assert.Null(cluster.Ask(new DeleteCommand("default", id)) as Refused);
        for (var number = 0; number < 3; number++) cluster.Submit($"good{number}", Guarded("good"));
        cluster.Run(0.2);
        Assert.DoesNotContain(cluster.Attempts, static attempt => IsGood(attempt.Arguments));

        cluster.Suffer();
        cluster.Run(300);

        Assert.Equal(3, cluster.Attempts.Count(static attempt => IsGood(attempt.Arguments)));
        Assert.All(bad.Take(6), id => Assert.Equal(WorkflowState.Running, cluster.StateOf(id)));
    }

    private static bool IsGood(string arguments) => arguments.Contains("good", StringComparison.Ordinal);

    private static string Guarded(string input) =>
        $$$"""{"tasks":[{"id":"a",{{{Retried}}},"arguments":{"input":"{{{input}}}"},"circuit_breaker":{"failures":2,"reset":"20s"}}]}""";
}
