using Swim.Core.Primitives;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>Each planted bug of workflow methods makes a test fail, by the promise that it breaks.</summary>
[Trait("Speed", "Slow")]
public sealed class PlantedBugTests
{
    private static readonly JournalTests Journals = new();
    private static readonly QuorumTests Quorum = new();
    private static readonly RingChangeTests Rings = new();
    private static readonly ChildWorkflowTests Children = new();
    private static readonly InterventionTests Interventions = new();
    private static readonly ForkTests Forks = new();

    private static readonly Dictionary<Mutant, (string Broken, Action Test)> Cases = new()
    {
        [Mutant.DecisionActsAtOnce] = ("OneHistory", Journals.A_decision_that_only_its_planner_has_is_replaced_unseen),
        [Mutant.LastEntryIsHead] = ("OneHead", Journals.A_decision_that_only_its_planner_has_is_replaced_unseen),
        [Mutant.HigherTermIgnored] = ("RunsEnd", Journals.A_decision_that_only_its_planner_has_is_replaced_unseen),
        [Mutant.TermSkipsFetch] = (MethodCluster.Waits, Journals.A_new_planner_waits_for_the_decisions_that_it_has_missed),
        [Mutant.RivalsDecideApart] = ("OneHistory", Journals.The_rival_that_has_begun_keeps_the_key_against_a_lower_id),
        [Mutant.StaleAnswerCounts] = ("JournalsReplay", Journals.The_late_answer_of_an_earlier_attempt_is_dropped),
        [Mutant.SignalAckedUnconfirmed] = ("EventsCountOnce", Journals.An_event_that_is_lost_with_its_planner_was_not_acknowledged),
        [Mutant.ReceivedEventStays] = ("EventsCountOnce", static () => Journals.A_method_with_every_statement_keeps_its_promises(false)),
        [Mutant.ClaimLeavesUnconfirmed] =
            ("StepHasOneKey", Journals.A_step_that_may_run_once_does_not_begin_on_a_claim_that_only_its_planner_has),
        [Mutant.ClaimsNotRecorded] =
            ("RunsBalancedOrReported", static () => Journals.Charges_that_a_run_leaves_open_are_stopped_and_accounted_for(true)),
        [Mutant.StrayEffectIsHidden] =
            ("RunsBalancedOrReported", static () => Journals.Charges_that_a_run_leaves_open_are_stopped_and_accounted_for(false)),
        [Mutant.StoppedStepRunsOn] =
            ("none was stopped", static () => Journals.Charges_that_a_run_leaves_open_are_stopped_and_accounted_for(false)),
        [Mutant.MinorityDecides] = (MethodCluster.Waits, Quorum.The_minority_stores_runs_and_runs_jobs_while_only_the_majority_decides),
        [Mutant.AloneAfterCrash] = (MethodCluster.Waits, Quorum.Both_of_two_wait_in_a_partition),
        [Mutant.AloneUnrepaired] = (MethodCluster.Waits, Quorum.Two_that_are_cut_apart_while_both_drain_do_not_go_on_alone),
        [Mutant.VotesBeforeCatchingUp] = (MethodCluster.Waits, Rings.A_minority_gets_no_quorum_by_new_members),
        [Mutant.NewPodsServeAtOnce] = ("OneHistory", Rings.New_pods_wait_for_the_only_old_one_while_it_is_down),
        [Mutant.CallerHearsBeforeUndos] = ("RunsBalancedOrReported", Children.A_child_undoes_its_charges_before_its_caller_hears_of_the_failure),
        [Mutant.CallIsNeverUndone] = ("RunsBalancedOrReported", Children.A_child_that_has_succeeded_is_undone_only_by_the_undo_of_its_call),
        [Mutant.RetryReopensNoStep] =
            ("RetriesContinue", static () => Interventions.A_retry_reaches_the_failed_step_of_a_child_although_the_planner_crashes(false)),
        [Mutant.RetryGoesBehindCall] =
            ("OneHistory", static () => Interventions.A_retry_reaches_the_failed_step_of_a_child_although_the_planner_crashes(false)),
        [Mutant.ForkIsOverlooked] = (ForkTests.Halts, static () => Forks.Nothing_starts_after_a_fork_until_the_run_is_forced(false)),
    };

    public static TheoryData<string> Bugs { get; } = [.. Cases.Keys.Select(static bug => $"{bug}")];

    [Theory, MemberData(nameof(Bugs))]
    public void A_planted_bug_breaks_its_promise(string name)
    {
        var bug = Enum.Parse<Mutant>(name);
        var (broken, test) = Cases[bug];

        var failure = InjectedBugs.Run(bug, () => Record.Exception(test));

        Assert.True(failure?.Message.Contains(broken, StringComparison.Ordinal), failure?.Message ?? "The test has passed.");
    }
}
