using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>Seeds that show something particular. A failure names the command that repeats it.</summary>
public sealed class ScenarioTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Thirty_nodes_form_a_full_view(ulong seed) => Holds("join", 30, seed);

    [Theory]
    [InlineData("flow", 5, 69)]
    [InlineData("flow-mixed", 6, 1)]
    [InlineData("flow-forget", 5, 3)]
    [InlineData("retry", 5, 20)]
    [InlineData("retry", 5, 50)]
    [InlineData("retry", 5, 65)]
    [InlineData("retry", 5, 69)]
    [InlineData("retry-mixed", 6, 17)]
    [InlineData("retry-mixed", 4, 39)]
    [InlineData("retry-mixed", 4, 53)]
    [InlineData("flow", 4, 88)]
    [InlineData("flow", 3, 32)]
    [InlineData("retry", 3, 17)]
    [InlineData("retry-mixed", 3, 26)]
    [InlineData("returned", 8, 105)]
    [InlineData("returned-retry", 4, 5)]
    [InlineData("returned-retry", 4, 13)]
    [InlineData("returned-retry", 4, 28)]
    [Trait("Speed", "Long")]
    public void Control_flow_and_retries_by_hand_end_as_the_oracle_says(string name, int nodes, ulong seed) => Holds(name, nodes, seed);

    [Fact]
    [Trait("Speed", "Long")]
    public void An_undo_whose_workflow_was_deleted_on_the_other_side_is_not_counted_as_queued() => Holds("sagas-split", 4, 182);

    public static TheoryData<int, ulong> ColdStarts
    {
        get
        {
            var runs = new TheoryData<int, ulong>();
            foreach (var nodes in new[] { 2, 3, 10, 30 }) for (var seed = 1UL; seed <= 5; seed++) runs.Add(nodes, seed);
            return runs;
        }
    }

    /// <summary>With a first retry after 1 s most runs of ten nodes and more were too late.</summary>
    [Theory, MemberData(nameof(ColdStarts))]
    [Trait("Speed", "Long")]
    public void Nodes_that_start_at_one_moment_before_their_seeds_soon_all_plan(int nodes, ulong seed) => Holds("cold", nodes, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Crashed_nodes_are_found_by_all_others(ulong seed) => Holds("crash", 30, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_split_with_work_on_both_sides_heals_to_equal_state_and_one_result_for_each_task(ulong seed) => Holds("split", 8, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void No_task_of_a_majority_runs_twice_at_once_and_all_of_them_end_after_the_heal(ulong seed) => Holds("majority", 7, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void What_was_acked_survives_the_crash_of_all_nodes_and_ends(ulong seed) => Holds("restart", 8, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(7)]
    [Trait("Speed", "Long")]
    public void Where_only_packets_are_blocked_nobody_is_suspected(ulong seed) => Holds("no-udp", 5, seed);

    [Theory]
    [InlineData("upgrade", 1)]
    [InlineData("upgrade", 2)]
    [InlineData("upgrade-split", 1)]
    [InlineData("upgrade-split", 2)]
    [Trait("Speed", "Long")]
    public void Nodes_of_two_language_levels_run_what_each_understands_and_lose_nothing(string scenario, ulong seed)
    {
        var level = 0;
        Holds(scenario, 6, seed, cluster => cluster.Watchers.Add(new Watching(looked =>
            level = looked.UpNodes.Select(static node => node.Replica!.ClusterLevel).DefaultIfEmpty().Min())));
        Assert.Equal(ClusterVersion.Trial, level);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void What_is_forgotten_stays_so_and_what_lives_is_kept_while_nodes_are_away_for_longer_than_the_retention(ulong seed)
    {
        var (collected, floors) = (0L, 0);
        Holds("forget", 5, seed, cluster => cluster.Watchers.Add(new Watching(looked =>
        {
            collected = Math.Max(collected, looked.UpNodes.Sum(static node => node.Replica!.CollectedCount));
            floors = Math.Max(floors, looked.UpNodes.Sum(static node => node.Replica!.Held.Count(static bucket => bucket.Tombstones.LowWaterMark.Value > 0)));
        })));
        Assert.True(collected > 20 && floors > 10, $"{collected} workflows were collected, and {floors} buckets had a floor");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Contexts_forget_who_writes_no_more_and_nobody_numbers_writes_anew(ulong seed)
    {
        var (most, retired) = (0, 0L);
        Holds("writers", 5, seed, cluster => cluster.Watchers.Add(new Watching(looked =>
        {
            most = Math.Max(most, looked.UpNodes.Max(static node => node.Replica!.Held.Select(static bucket => bucket.Context.WriterCount).DefaultIfEmpty().Max()));
            retired = Math.Max(retired, looked.UpNodes.Sum(static node => node.Replica!.RetiredCount));
        })));
        Assert.True(most > 3 && retired > 20, $"a context had {most} writers, and {retired} entries retired");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Where_contexts_are_full_what_was_accepted_goes_on_and_every_promise_holds(ulong seed)
    {
        var full = new HashSet<int>();
        Holds("crowd", 7, seed, cluster => cluster.Watchers.Add(new Watching(looked =>
            full.UnionWith(looked.UpNodes.SelectMany(static node => node.Replica!.Held).Where(bucket => bucket.Context.WriterCount >= looked.World.WritersLimit).Select(static bucket => bucket.Number)))));
        Assert.True(full.Count > 2, $"{full.Count} contexts were full");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void State_that_decayed_on_the_disk_of_one_node_comes_back_from_the_others(ulong seed)
    {
        var (buckets, places) = (0, 0);
        Holds("decay", 5, seed, cluster => cluster.Watchers.Add(new Watching(looked =>
        {
            buckets = Math.Max(buckets, looked.Nodes.Max(static node => node.DamagedBuckets));
            places = Math.Max(places, looked.Nodes.Max(static node => node.DamagedPlaces));
        })));
        Assert.True(buckets > 0 && places > 0, $"{buckets} buckets of a checkpoint and {places} places of a log could not be read");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Shares_follow_weights_that_change_under_load_and_nothing_is_lost(ulong seed)
    {
        BucketMap[] maps = [];
        Holds("weights", 5, seed, cluster => cluster.Watchers.Add(new Watching(looked => maps = [.. looked.UpNodes.Select(static node => node.Replica?.Placement?.Map).OfType<BucketMap>()])));
        Assert.Equal(5, maps.Length);
        Assert.Single(maps.Select(static map => map.Fingerprint).Distinct());
        var heavy = maps[0].Members.ToArray().Single(static member => member.Weight == 4).Id;
        var held = Enumerable.Range(0, Buckets.Count).Count(bucket => maps[0].IsHomeOwner(bucket, heavy));
        Assert.True(held > Buckets.Count * 3 / 4, $"the heaviest of five holds {held} buckets, where an even share is {Buckets.Count * 3 / 5}");
    }

    /// <summary>In these two a stop was lost on its way and never sent again, since the attempt went on showing that it lived.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    [Trait("Speed", "Long")]
    public void A_cancelled_task_stops_also_where_the_first_word_to_its_executor_is_lost(ulong seed) => Holds("cancel", 7, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void What_a_node_had_begun_that_never_comes_back_is_ended_by_the_others(ulong seed) => Holds("lost", 6, seed);

    /// <summary>In the first an answer changed; in the others a planner that had stood still ran again what another had planned in its place.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(7)]
    [Trait("Speed", "Long")]
    public void Where_nodes_stand_still_and_go_on_no_answer_changes_and_nothing_runs_twice_that_may_not(ulong seed) => Holds("silent", 6, seed);

    /// <summary>With a fixed time for repair and little patience, each of these ran a finished task again.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(11)]
    [Trait("Speed", "Long")]
    public void A_node_that_returns_among_slow_ones_runs_nothing_that_they_finished(ulong seed) => Holds("slow", 3, seed);

    [Theory]
    [InlineData(5, 2)]
    [InlineData(5, 5)]
    [InlineData(12, 6)]
    [Trait("Speed", "Long")]
    public void No_slot_stays_free_while_a_task_waits(int nodes, ulong seed) => Holds("queue", nodes, seed);

    /// <summary>
    /// What each was: credits held for an earlier life; a success seen before its result; a demand that was out of date; both rivals for
    /// a key cancelled. Those of eight nodes are among the seeds of <c>eng/sweeps.sh</c>.
    /// </summary>
    [Theory]
    [InlineData(5, 192)]
    [InlineData(5, 7)]
    [InlineData(5, 30)]
    [InlineData(7, 322)]
    [Trait("Speed", "Long")]
    public void Seeds_that_once_broke_a_promise_keep_all(int nodes, ulong seed) => Holds("mixed", nodes, seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Small_clusters_keep_every_promise_too(int nodes) => Holds("mixed", nodes, 1);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Speed", "Long")]
    public void Where_both_sides_of_a_split_got_different_results_all_are_told_and_each_policy_is_kept(ulong seed)
    {
        var run = Holds("flips", 6, seed);
        Assert.True(run.Metrics["ran_twice"] > 10 && run.Metrics["given_losers"] > 10, $"{run.Metrics["ran_twice"]} tasks ran twice, {run.Metrics["given_losers"]} attempts were given what lost");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Speed", "Long")]
    public void Results_that_depend_on_who_ran_a_task_go_through_every_fault(ulong seed) => Holds("flips-mixed", 6, seed);

    [Theory]
    [InlineData("leave", 6, 4)]
    [InlineData("majority", 7, 222)]
    [InlineData("alone", 5, 4)]
    [Trait("Speed", "Long")]
    public void Who_takes_all_others_for_dead_does_not_say_that_two_have_something(string scenario, int nodes, ulong seed) => Holds(scenario, nodes, seed);

    private static RunResult Holds(string scenario, int nodes, ulong seed, Action<Simulator>? prepare = null)
    {
        var run = ScenarioRunner.Run(Scenario.Find(scenario)!, nodes, seed, prepare);
        var broken = run.Checks.Where(check => check.Value is not null).Select(check => $"{check.Key}: {check.Value}");
        Assert.True(run.IsOk, $"{run.Spec.Command}\n{string.Join('\n', broken)}");
        return run;
    }
}
