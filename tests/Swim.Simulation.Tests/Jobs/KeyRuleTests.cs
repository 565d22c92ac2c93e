using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>What a call with a reusable key does, by the state of the key's newest job.</summary>
public sealed class KeyRuleTests
{
    [Theory]
    [InlineData("SkipWhileOpen", "delayed", "skipped")]
    [InlineData("SkipWhileOpen", "running", "skipped")]
    [InlineData("SkipWhileOpen", "retrying", "skipped")]
    [InlineData("SkipWhileOpen", "ended", "runs")]
    [InlineData("SkipUntilStarted", "delayed", "skipped")]
    [InlineData("SkipUntilStarted", "running", "waits")]
    [InlineData("SkipUntilStarted", "retrying", "waits")]
    [InlineData("SkipUntilStarted", "ended", "runs")]
    [InlineData("Replace", "delayed", "supersedes")]
    [InlineData("Replace", "running", "waits")]
    [InlineData("Replace", "retrying", "supersedes")]
    [InlineData("Replace", "ended", "runs")]
    public void A_call_follows_its_rule(string rule, string holderIs, string expected)
    {
        var (cluster, policy) = (new JobCluster(), Enum.Parse<KeyPolicy>(rule));
        var holder =
            cluster.Enqueue(policy, holderIs switch { "delayed" => Delayed, "running" => Slow, "retrying" => Retrying, _ => Quick }).Id;
        cluster.Run(2);

        var answer = cluster.Enqueue(policy);
        cluster.Run(1);

        var outcome = answer.Existing && answer.Id == holder ? "skipped"
            : cluster.StateOf(answer.Id) == WorkflowState.Running ? "waits"
            : cluster.View(holder) is { State: WorkflowState.Cancelled } view && view.SupersededBy == answer.Id ? "supersedes"
            : "runs";
        Assert.Equal(expected, outcome);
    }

    [Fact]
    public void A_job_starts_when_the_one_before_it_has_ended()
    {
        var cluster = new JobCluster();
        var first = cluster.Enqueue(KeyPolicy.SkipUntilStarted, Slow).Id;
        var second = cluster.Enqueue(KeyPolicy.SkipUntilStarted).Id;
        Assert.Equal(second, cluster.Enqueue(KeyPolicy.SkipUntilStarted).Id);
        Assert.Contains($"{first}, which has the same key", cluster.Explain(second), StringComparison.Ordinal);
        Assert.Equal(RunActivity.Waiting, cluster.View(second).Brief!.Activity);

        cluster.Run(6);

        Assert.InRange(cluster.View(second).FinishedUnixMs - cluster.View(first).FinishedUnixMs, 0, 500);
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(second));
    }

    [Fact]
    public void A_replacement_ends_the_retries_of_a_job_that_runs()
    {
        var cluster = new JobCluster();
        var first = cluster.Enqueue(KeyPolicy.Replace, Retrying).Id;
        var second = cluster.Enqueue(KeyPolicy.Replace).Id;

        cluster.Run(3);

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Succeeded), (cluster.StateOf(first), cluster.StateOf(second)));
        Assert.Equal("SUPERSEDED", cluster.View(first).Tasks[0].Failure!.Code);
        Assert.Null(cluster.View(first).Merges);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "")]
    [InlineData(true, "\"priority\":\"high\",")]
    [InlineData(false, "\"priority\":\"high\",")]
    public void A_job_that_is_replaced_while_it_runs_gets_no_other_attempt_after_a_crash(bool hasKeyRule, string fields)
    {
        var (cluster, json) = (new JobCluster(), Slow.Insert(1, fields));
        var first = hasKeyRule ? cluster.Enqueue(KeyPolicy.Replace, json).Id : cluster.Submit(Key, json);
        cluster.Run(2);
        var second = cluster.Enqueue(KeyPolicy.Replace).Id;

        cluster.Nodes.Restart();
        cluster.Run(10);

        var replaced = cluster.View(first);
        Assert.Equal((WorkflowState.Cancelled, second, 1), (replaced.State, replaced.SupersededBy, replaced.Tasks[0].Attempt));
        Assert.Equal(WorkflowState.Succeeded, cluster.StateOf(second));
    }

    [Fact]
    public void Concurrent_callers_on_all_nodes_store_one_job()
    {
        var cluster = new JobCluster(3);
        cluster.Cancel();
        var answers = new List<Reply>();

        for (var caller = 0; caller < 12; caller++)
        {
            var submit = Submission(Delayed, new SubmissionOptions { Policy = KeyPolicy.SkipWhileOpen, Call = cluster.Draw() });
            // A node that is cut off from the planner for a moment asks the next owner first.
            var node = cluster.Nodes.Nodes[caller % 3];
            node.Process!.State.OnFrame(
                cluster.Nodes.Nodes[(caller + 1) % 3].Id, Core.Kernel.PeerCodec.Encode(new Forward(caller + 1, submit)));
            node.Ask(submit, answers.Add);
        }

        Assert.True(cluster.Nodes.RunUntil(() => answers.Count == 12));
        cluster.Run(2);
        Assert.Single(answers.Cast<Submitted>().DistinctBy(static answer => answer.Id));
        Assert.Equal(1, cluster.Nodes[0].WorkflowCount);
    }

    [Fact]
    public void A_repeated_call_changes_nothing_even_once_its_job_is_sealed()
    {
        var cluster = new JobCluster();
        var call = cluster.Draw();
        var first = cluster.Enqueue(KeyPolicy.Replace, call: call);
        Assert.True(cluster.Nodes.RunUntil(() => cluster.Nodes[0].WorkflowCount == 0));
        var later = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;

        Assert.Equal((first.Id, false), cluster.Enqueue(KeyPolicy.Replace, call: call) is var again ? (again.Id, again.Existing) : default);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(later));
    }

    [Fact]
    public void A_replacement_that_arrives_late_yields_to_the_later_one()
    {
        var cluster = new JobCluster();
        var early = cluster.Draw();
        var newest = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;

        var late = cluster.Enqueue(KeyPolicy.Replace, Quick, early).Id;

        Assert.Equal((WorkflowState.Cancelled, newest), (cluster.StateOf(late), cluster.View(late).SupersededBy));
        Assert.Equal(new Found(newest), cluster.Nodes.Ask(new FindCommand("default", Key)));
    }

    [Fact]
    public void The_key_of_other_work_is_refused_unless_that_is_an_alias()
    {
        var cluster = new JobCluster();
        var holder = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;
        var renamed = Submission(Quick.Replace("job", "new"), new SubmissionOptions { Policy = KeyPolicy.Replace, Call = cluster.Draw() });

        Assert.Equal(("KEY_TAKEN", holder), cluster.Nodes.Ask(renamed) is Refused refusal ? (refusal.Code, refusal.Holder) : default);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(holder));
        Assert.IsType<Submitted>(cluster.Nodes.Ask(renamed with { Aliases = ["job"] }));
        Assert.Equal(renamed.Id, cluster.View(holder).SupersededBy);
    }

    [Fact]
    public void A_plain_job_is_replaced_and_its_repetition_still_finds_it()
    {
        var cluster = new JobCluster();
        var plain = cluster.Submit(Key, Delayed);

        var replacement = cluster.Enqueue(KeyPolicy.Replace, Delayed).Id;

        Assert.Equal(replacement, cluster.View(plain).SupersededBy);
        Assert.Equal(plain, cluster.Submit(Key, Delayed));
        Assert.Equal(WorkflowState.Running, cluster.StateOf(replacement));
    }

    [Fact]
    public void A_retry_by_hand_is_refused_while_the_key_has_another_open_job()
    {
        var cluster = new JobCluster();
        var first = cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed).Id;
        cluster.Cancel();
        cluster.Enqueue(KeyPolicy.SkipWhileOpen, Delayed);

        Assert.Equal("KEY_TAKEN", Assert.IsType<Refused>(cluster.Nodes.Ask(new RetryCommand("default", first) { RequestId = "1" })).Code);
        cluster.Cancel();
        Assert.IsType<Operated>(cluster.Nodes.Ask(new RetryCommand("default", first) { RequestId = "2" }));
        cluster.Run(2);
        Assert.Equal(WorkflowState.Running, cluster.StateOf(first));
        Assert.Equal([$"{first}"], cluster.Cancel().Tasks);
    }

    [Fact]
    public void A_workflow_between_two_rounds_has_started_and_is_not_superseded()
    {
        const string Polling = """
            {"name":"job","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":false},"until":"$OUTPUT[a]","every":"10m"}]}
            """;
        var cluster = new JobCluster();
        var polling = cluster.Enqueue(KeyPolicy.SkipUntilStarted, Polling).Id;
        cluster.Run(2);

        var skipping = cluster.Enqueue(KeyPolicy.SkipUntilStarted);
        var replacing = cluster.Enqueue(KeyPolicy.Replace);
        cluster.Run(2);

        Assert.False(skipping.Existing);
        Assert.Equal((WorkflowState.Running, WorkflowState.Running), (cluster.StateOf(polling), cluster.StateOf(replacing.Id)));
    }

    [Fact]
    public void Superseded_workflows_clean_up_at_once_behind_one_that_runs()
    {
        const string CleansUp = """
            {"name":"job","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":60000},"timeout_ms":90000}],
             "finally":[{"id":"f","tool":"builtin:echo","arguments":{"value":1}}]}
            """;
        const string Job = """{"name":"job","tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":60000},"timeout_ms":90000}]}""";
        var cluster = new JobCluster();
        cluster.Enqueue(KeyPolicy.Replace, Job);
        cluster.Run(1);

        var waiting = Enumerable.Range(0, 5).Select(_ => cluster.Enqueue(KeyPolicy.Replace, CleansUp).Id).ToList();
        cluster.Run(3);

        Assert.All(waiting[..^1], id => Assert.Equal(WorkflowState.Cancelled, cluster.StateOf(id)));
        Assert.Equal(TaskState.Pending, cluster.View(waiting[^1]).Tasks[0].State);
    }

    [Fact]
    public void A_plain_job_is_not_retried_while_a_later_job_has_its_key()
    {
        var cluster = new JobCluster();
        var failed = cluster.Submit(Key, SealingCluster.Fails);
        cluster.Run(2);
        cluster.Enqueue(KeyPolicy.Replace, Delayed);

        var reply = cluster.Nodes.Ask(new RetryCommand("default", failed) { RequestId = "1" });

        Assert.Equal("KEY_TAKEN", Assert.IsType<Refused>(reply).Code);
    }

    [Fact]
    public void Of_the_jobs_of_two_sides_the_later_stays_after_the_merge()
    {
        var cluster = new JobCluster(2);
        cluster.Cancel();
        var heal = cluster.Split();
        var earlier = cluster.Enqueue(KeyPolicy.Replace, Delayed, node: 0).Id;
        var later = cluster.Enqueue(KeyPolicy.Replace, Delayed, node: 1).Id;

        heal();

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Running), (cluster.StateOf(earlier), cluster.StateOf(later)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_key_that_was_used_a_thousand_times_reads_no_history_and_keeps_no_memory()
    {
        var cluster = new JobCluster(
            adjust: static world => world.Archiving = SealingCluster.AtOnce with { BeginBytes = 100_000, BatchBytes = 100_000 });
        for (var use = 0; use < 1_000; use++)
        {
            Assert.False(cluster.Enqueue(KeyPolicy.SkipWhileOpen).Existing);
            cluster.Run(0.1);
        }

        var place = WorkflowId.PlaceOf("default", Key);
        var bucket = cluster.Nodes.OwnBucket(new WorkflowId(place, 0));
        Assert.InRange(bucket.WorkflowCount, 0, 100);
        Assert.InRange(bucket.ReusableKeys!.Of(place).Count, 0, 1);
        Assert.Equal(0, cluster.Nodes[0].History.PacksRead);
    }
}
