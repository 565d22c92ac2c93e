using Swim.Core.Primitives;
using Swim.Simulation.Mutants;
using Xunit;

namespace Swim.Simulation.Tests.Mutants;

/// <summary>The checkers see planted bugs: a few that one run shows, each by the checker it is meant for. All of them: <c>scripts/sim.sh --mutants</c>.</summary>
public sealed class MutantTests
{
    private const ulong RestartOfAll = 1;
    private const ulong MixOfFaults = 2;

    [Theory]
    [InlineData("OutputsBeforeDurable", RestartOfAll, "SeenOnlyAfterDurable")]
    [InlineData("NoDirectorySync", RestartOfAll, "DurableSurvivesCrash")]
    [InlineData("PlansBeforeDependencies", 3, "NoStartBeforeDepsSatisfied")]
    [InlineData("AckWithoutHolder", MixOfFaults, "AckMeansOwnersDurable")]
    [InlineData("NewOwnerTrustsOtherRings", 11, "NeverNotFound")]
    [InlineData("AloneCountsForTwo", 8, "AckMeansOwnersDurable")]
    [InlineData("SilenceIsLoss", 3, "FinalAnswersStay")]
    [InlineData("CreditsTwice", RestartOfAll, "CreditsWithinSlots")]
    [InlineData("ClaimBeforeDurable", 1, "MajorityClaimOnMostOwners")]
    [InlineData("VotesTwice", 1, "AtMostOneUnexpiredMajorityClaim")]
    [InlineData("RetiredLearnedAgain", 1, "WritersOnlyGoOn")]
    [InlineData("FullContextTakesMore", 2, "FullContextsTakeNothingNew")]
    [InlineData("StaleInputsUnseen", 1, "InputsAreWinnersOrFlagged")]
    [InlineData("RerunSameGeneration", 1, "InputsAreWinnersOrFlagged")]
    [InlineData("NeededLevelIgnored", 1, "LevelNeverFalls")]
    [InlineData("ExecutorLevelIgnored", 7, "RunsWhatItUnderstands")]
    [InlineData("WorkerLostWithNode", 8, "WorkersKeepAttempts")]
    [InlineData("ClaimStaysBehind", 3, "WorkersKeepAttempts")]
    [InlineData("FormerNodeBelieved", 3, "WorkersKeepAttempts")]
    [InlineData("WorkerLeaseEndless", 2, "AckedSubmissionEventuallyTerminal")]
    [InlineData("ResultReleasedEarly", 1, "ReleasedOnlyWhenStored")]
    [InlineData("CheckpointNotPassedOn", 2, "CheckpointsArePassedOn")]
    [InlineData("LogStoredAgain", 20, "LogEntriesStandOnce")]
    [InlineData("NoStealing", 1, "FreeSlotsAreUsed")]
    [InlineData("StealsFromAfar", 2, "NearTasksStayNear")]
    [InlineData("BidsIgnored", 1, "UrgentTasksGoFirst")]
    [InlineData("WeightsIgnored", 1, "KeysShareByWeight")]
    [InlineData("PreemptsForEver", 1, "PreemptionIsJust")]
    [InlineData("NewOwnerGrantsAtOnce", 8, "LimitsHold")]
    [InlineData("TakeoverForgetsLimits", 2, "LimitsHold")]
    [InlineData("RateFreedAtEnd", 1, "LimitsHold")]
    [InlineData("PenaltyForgotten", 1, "EventuallyAccurate")]
    [InlineData("SuspicionWithoutRefutation", 1, "AtMostOneTransition")]
    [InlineData("DeafAccuses", 1, "AtMostOneTransition")]
    [InlineData("StandstillUnseen", 1, "NoHealthyRemoved")]
    [InlineData("FailuresAlwaysTolerated", 1, "ChildResultsAreRight")]
    [InlineData("LoopsWithoutLimit", 1, "FlowLimitsHold")]
    [InlineData("StartsBeforeValues", 1, "StartRulesHold")]
    [InlineData("SkipNotPassedOn", 1, "StartRulesHold")]
    [InlineData("FinallyAtOnce", 1, "StartRulesHold")]
    [InlineData("CancelEndsFinally", 1, "StopsAreJust")]
    [InlineData("ConditionsStayFalse", 18, "StartRulesHold")]
    [InlineData("FailedConditionIsFalse", 3, "StartRulesHold")]
    [InlineData("MajorityOfAnyOutputs", 1, "ChildResultsAreRight")]
    [InlineData("KeysFromChildId", 1, "OneKeyForAnEffect")]
    [InlineData("ChildIdWithoutInput", 1, "ValuesAreRight")]
    [InlineData("SupersededChildRunsOn", 7, "ChildrenFollowParents")]
    [InlineData("ChildOutlivesCancel", 1, "ChildrenFollowParents")]
    [InlineData("ChildResultsStay", 1, "ChildResultsAreRight")]
    [InlineData("ChildCollectedAlone", 1, "ChildResultsAreRight")]
    [InlineData("EventsCountAgain", 1, "WaitsAreRight")]
    [InlineData("TimeoutBeatsEvent", 2, "WaitsAreRight")]
    [InlineData("TimeoutForgotten", 1, "FlowLimitsHold")]
    [InlineData("FirstRoundIsLast", 1, "ChildResultsAreRight")]
    [InlineData("LaterRoundWins", 7, "RoundsAreRight")]
    [InlineData("RetryTakesNewKey", 1, "OneKeyForAnEffect")]
    [InlineData("OldSuccessEndsRetry", 2, "RetriesAreRight")]
    [InlineData("RetryStaysCancelled", 1, "RetriesAreRight")]
    [InlineData("RequestsCountTwice", 1, "RetriesAreRight")]
    [InlineData("ResumeUndoesCancel", 1, "PausesHold")]
    [InlineData("ChildrenIgnorePause", 1, "PausesHold")]
    [InlineData("TickKeyOfNode", 1, "OneRunForATick")]
    [InlineData("TickNotedFirst", 1, "OverlapPolicyHolds")]
    [InlineData("OverlapIgnored", 1, "OverlapPolicyHolds")]
    [InlineData("PausedScheduleFires", 1, "OnlyDueTicksRun")]
    [InlineData("CatchUpWithoutWindow", 1, "OnlyDueTicksRun")]
    [InlineData("ScheduleStaysWithOwner", 1, "TicksAreOnTime")]
    [InlineData("SlowMemberNotAwaited", 4, "FinishedTasksStayFinished")]
    public void A_planted_bug_is_seen_by_the_checker_of_its_promise(string name, ulong seed, string checker) =>
        Assert.Contains(checker, MutantHunt.Broken(MutantHunt.Find(name)!.Value, seed).Select(static broken => broken.Key));

    [Fact]
    public void Without_a_bug_the_same_run_breaks_nothing() => Assert.Equal([], MutantHunt.Broken(Mutant.None, RestartOfAll));

    [Fact]
    public void A_planted_bug_is_gone_after_its_run()
    {
        Assert.True(InjectedBugs.Run(Mutant.CreditsTwice, static () => InjectedBugs.Is(Mutant.CreditsTwice)));
        Assert.False(InjectedBugs.Is(Mutant.CreditsTwice));
    }
}
