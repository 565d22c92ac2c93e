using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>What happens to failures if no retention is set. The default period is shortened to ten seconds.</summary>
public sealed class KeptFailureTests
{
    private static readonly ForgettingOptions Defaults = new()
    {
        DefaultRetention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(2),
        HintTtl = TimeSpan.FromSeconds(1),
    };

    [Theory, InlineData(false), InlineData(true)]
    public void A_failure_stays_until_it_is_deleted(bool isArchived)
    {
        var cluster = Start(isArchived: isArchived);
        var (success, failure) = (Submit(cluster, "success", Succeeds), Submit(cluster, "failure", Fails));

        cluster.Run(25);
        cluster.Restart();
        cluster.Run(25);

        Assert.Null(StateOf(cluster, success));
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure));
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", failure)));
        Assert.Null(StateOf(cluster, failure));
    }

    [Fact]
    public void Kept_failures_leave_the_memory_and_are_neither_read_nor_rewritten_again()
    {
        var cluster = Start(adjust: static world => world.Archiving = AtOnce with { RewriteAfter = TimeSpan.FromSeconds(20) });
        var failures = cluster.Seal(Enumerable.Range(0, 5).Select(static number => $"failure-{number}"), Fails);
        cluster.Run(25);
        var (files, reads) = (cluster.FilesOf(), cluster[0].History.PacksRead);

        cluster.Run(40);

        Assert.Equal((0, 5L, reads), (cluster[0].WorkflowCount, cluster[0].History.Workflows, cluster[0].History.PacksRead));
        Assert.Empty(cluster.FilesOf().Except(files));
        Assert.All(failures, failure => Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure)));
    }

    [Theory, InlineData(1, Fails), InlineData(3, Fails), InlineData(3, Succeeds)]
    public void The_key_is_released_and_its_next_use_is_a_workflow_of_its_own(int nodes, string next)
    {
        var cluster = Start(nodes);
        var first = Submit(cluster, "k", Fails);
        cluster.Run(5);
        Assert.True(Assert.IsType<Submitted>(cluster.Ask(Submission("k", Fails))).Existing);
        cluster.Run(40);

        var second = Submit(cluster, "k", next);
        cluster.Run(2);

        Assert.NotEqual(first, second);
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, first));
        Assert.Equal(next == Fails ? WorkflowState.Failed : WorkflowState.Succeeded, StateOf(cluster, second));

        // A repeated call finds the second use, with or without the first.
        Assert.True(cluster.Ask(Submission("k", next)) is Submitted { Existing: true } repeat && repeat.Id == second);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", first)));
        Assert.True(cluster.Ask(Submission("k", next)) is Submitted { Existing: true } later && later.Id == second);
    }

    [Fact]
    public void Deleting_a_kept_failure_does_not_reserve_its_key_again()
    {
        var cluster = Start();
        var first = Submit(cluster, "k", Fails);
        cluster.Run(25);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", first)));

        var second = Submit(cluster, "k", Fails);
        cluster.Run(1);

        Assert.Equal((null, WorkflowState.Failed), (StateOf(cluster, first), StateOf(cluster, second)));
    }

    [Fact]
    public void Only_a_single_retry_runs_a_failure_that_has_released_its_key()
    {
        var cluster = Start();
        var retry = new RetryCommand("default", Submit(cluster, "k", Fails)) { RequestId = "retry" };
        cluster.Run(25);

        Assert.Equal("OUTDATED", Assert.IsType<Refused>(cluster.Ask(retry with { IsBulk = true })).Code);
        Assert.IsType<Operated>(cluster.Ask(retry));
    }

    [Fact]
    public void A_retention_that_is_set_later_deletes_the_failures_that_were_kept()
    {
        var cluster = Start();
        var failure = Submit(cluster, "k", Fails);
        cluster.Run(30);
        cluster.Checkpoint();
        cluster.Run(30);
        Assert.Equal(WorkflowState.Failed, StateOf(cluster, failure));

        cluster.Simulator.World.Retention = Keeping(10);
        cluster.Restart();
        cluster.Run(10);

        Assert.Null(StateOf(cluster, failure));
    }

    [Fact]
    public void A_failure_with_its_own_retention_expires()
    {
        var cluster = Start();
        var failure = Submit(cluster, "k", $$"""{"retention":"10s",{{Fails[1..]}}""");

        cluster.Run(25);

        Assert.Null(StateOf(cluster, failure));
    }

    [Fact]
    public void An_unreadable_failure_is_not_given_up()
    {
        var cluster = Start();
        var failure = cluster.SealOne(Fails);
        cluster.DamagePacks();

        cluster.Run(40);

        Assert.Equal("HISTORY_UNREADABLE", Assert.IsType<Refused>(cluster.Ask(Get(failure))).Code);
    }

    private static SealingCluster Start(int nodes = 1, bool isArchived = true, Action<SimWorld>? adjust = null) =>
        new(nodes, adjust: world =>
        {
            world.Retention = Defaults;
            if (!isArchived) world.Archiving = null;
            adjust?.Invoke(world);
        });

    private static WorkflowId Submit(SealingCluster cluster, string key, string json)
    {
        var submitted = Assert.IsType<Submitted>(cluster.Ask(Submission(key, json)));
        Assert.False(submitted.Existing);
        return submitted.Id;
    }

    private static WorkflowState? StateOf(SealingCluster cluster, WorkflowId id) => (cluster.Ask(Get(id)) as Shown)?.View.State;
}
