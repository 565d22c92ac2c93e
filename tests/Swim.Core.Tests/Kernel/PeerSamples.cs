using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Tests.Kernel;

/// <summary>What nodes say to each other, with every field set somewhere.</summary>
internal static class PeerSamples
{
    private static readonly WorkflowId Workflow = new(0x1122334455667788, 0x99AABBCCDDEEFF00);
    private static readonly AttemptId Attempt = new(Workflow, 3, 0, 2, 0xABCDEF);

    /// <summary>At least one of every message.</summary>
    public static IEnumerable<PeerMessage> All() =>
        OfLevelZero().Concat(OfWorkers()).Concat(OfOperations()).Concat(OfLevelThree()).Concat(OfLevelFour()).Concat(OfLevelFive())
            .Concat(OfLevelSix()).Concat(LimitHandoverSamples.All()).Concat(OfWithdrawal()).Concat(OfKeysAndAttempts())
            .Concat(OfAssignedJobsAndCounts());

    /// <summary>The fields that the Hangfire adapter uses. Release 0.7.0 skips them.</summary>
    private static IEnumerable<PeerMessage> OfAssignedJobsAndCounts()
    {
        var terms = new WorkerTerms(7, "", "default", "", default) { Job = new("ada", "hf/1", 9, ["q=a"], "node") };
        var group = new LabelGroup(WorkflowState.Running, RunActivity.Running, "a")
        {
            IsPaused = true,
            IsAtStartWithFlag = true,
            Running = Workflow,
            TimeMs = 9,
        };
        var part = new OverviewPart(7, 99, [], [], [], [], []) { LabelCounts = [new(group, 1)] };
        return
        [
            new Dispatch(Attempt, 1, 2, 3, "p:t", new byte[] { 1 }, TimeSpan.FromSeconds(1)) { TaskName = "a", ForWorker = terms },
            new Forward(1, new OverviewCommand("default", SomeBuckets()) { Labels = new("q", "p") }),
            new ForwardAnswer(1, new Overview([part], false, SomeBuckets())),
        ];
    }

    /// <summary>The messages of an owner without room, which need language level 7.</summary>
    private static IEnumerable<PeerMessage> OfWithdrawal() =>
    [
        new RoomRequest(IsWithdrawn: true),
        new RoomResponse(Room.Ample),
        new RoomResponse(Room.None) { Share = new WorkSize(1L << 30, 1L << 36) },
    ];

    /// <summary>The messages about the keys of continuations and about abandoned handlers, which need language level 7.</summary>
    private static IEnumerable<PeerMessage> OfKeysAndAttempts() =>
    [
        new Forward(1, new CheckKeyCancelledCommand("default", "k", new CallId(7, 8))),
        new ContinuationsRequest(1, "default", "k", new CallId(7, 8)),
        new ContinuationsResponse(1, [Workflow]),
        new AbandonedHandler(Attempt, IsRunning: true),
    ];

    /// <summary>The messages and fields that need language level 6.</summary>
    private static IEnumerable<PeerMessage> OfLevelSix() =>
    [
        .. OfQuorumChecks(),
        new Forward(1, new ListCommand("a", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { Text = "müller" }),
        new ForwardAnswer(1, new Listed([], true, SomeBuckets()) { SearchedTo = new ListPlace(new HlcTimestamp(7), Workflow) }),
        new ForwardAnswer(1, new Operated(AckLevel.Local, ["main"], 1) { Warning = "a", Granted = "a:b" }),
        new ForwardAnswer(1, new JournalPage(
            [new Decision(2, 5, [], [new DecisionCommand(CommandKind.Call, 1) { Delegated = ["a:b"] }])], FromStart: true, HasMore: false)),
        new WorkerCatalog(1, 2, [new WorkerGroup(1, "a", ["a:b", "a:c"], [], IsInProcess: false)
        {
            Limits =
            [
                null,
                new HandlerLimits("a:c")
                {
                    IsEnforced = true,
                    Concurrency = 2,
                    ConcurrencyBy = "id",
                    Rate = "5/d",
                    RateBy = "header:tenant",
                    FairnessBy = "*",
                    Breaker = new BreakerRule { Category = "bank" },
                    NeedsMajority = true,
                },
            ],
        }]),
        new CreditDemand(1, 2, 3, 0, 4, 5) { Bids = [new Bid(new Precedence(Priority.High, 7, 8), 3) { AgedBy = 1 }] },
        new Forward(1, new GetCommand("default", Workflow, default) { FollowsChain = true }),
        new Forward(1, new GetCommand("default", Workflow, default) { Page = (0, 0), IsUrgent = true }),
        new Forward(1, new RunStatusCommand("default", Workflow) { FollowsChain = true }),
        new Forward(1, new AdmitCommand("default", Workflow, 3) { MayExceedCapacity = true }),
        new Forward(1, new SignalCommand("default", Workflow, "ask", "1", "2"u8.ToArray())
        {
            Wait = TimeSpan.FromSeconds(3),
            HasCustomId = true,
            Headers = """{"a":"b"}"""u8.ToArray(),
            DeadlineMs = 1_800_000_000_000,
            Sender = Workflow,
        }),
    ];

    /// <summary>The messages and fields of quorum checks, which need language level 6.</summary>
    public static IEnumerable<PeerMessage> OfQuorumChecks()
    {
        var writes = new DotContext();
        writes.AddRange(5, 1, 6);
        writes.Add(new Dot(5, 9));
        var dispatch = new Dispatch(Attempt, 1, 2, 3, "a:b", "{}"u8.ToArray(), TimeSpan.FromSeconds(1)) { RunsAtMostOnce = true };
        return
        [
            new AttemptEndedAck(Attempt) { HasMoved = true },
            new CheckRequests(77, IsRepeated: true, [new CheckedWrites(17, 4, writes)]),
            new CheckAnswers(77, HasCaughtUp: true, [new CheckedWrites(17, 4, writes)]),
            new CheckAnswers(77, HasCaughtUp: false, [new CheckedWrites(17, 4, writes)]) { CannotCatchUp = true },
            new Forward(1, new CancelOverlapCommand("default", Workflow, 1_800_000_000_000)),
            new Forward(1, new CheckSenderCommand("default", Workflow)),
            dispatch,
            dispatch with { ForWorker = new WorkerTerms(7, "", "default", "", default) },
            dispatch with { ForWorker = new WorkerTerms(7, "", "default", "", default) { HasJobDefaults = true } },
            dispatch with { ForWorker = new WorkerTerms(7, "", "default", "", default) { HasJobDefaults = true, IsRecurringJob = true } },
            new ForwardAnswer(1, new Submitted(Workflow, AckLevel.Local, false) { IsKeyUnconfirmed = true }),
            new ForwardAnswer(1, new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN", "") { Holder = Workflow, IsKeyUnconfirmed = true }),
        ];
    }

    /// <summary>With the fields of language level 5.</summary>
    private static IEnumerable<PeerMessage> OfLevelFive() =>
    [
        new Forward(1, new RetryCommand("default", Workflow) { IsBulk = true }),
        new AttemptHasKey(Attempt) { AcceptsLateSuccess = true },
        new StopAttempt(Attempt) { ExecutorEpoch = 2 },
        new Dispatch(Attempt, 1, 2, 3, "a:b", "{}"u8.ToArray(), default)
        {
            ForWorker = new WorkerTerms(7, "", "default", "", default) { CountedAttempt = 2, MaxAttempts = 3 },
        },
        new Forward(1, new PoolPausesCommand("default", new PoolPause("default", "mail", true, "", "down", "operator", 7))),
        new ForwardAnswer(1, new PoolPausesShown([new PoolPause("default", "mail:send", false, "5/1s")], AckLevel.K)),
        new Forward(1, new SubmitCommand(Workflow, "default", "k", "{}"u8.ToArray(), default, AckLevel.K)
        {
            Options = new SubmissionOptions { After = Workflow, EvenIfCancelled = true, MaxDelayMs = 5, DueByMs = 9 },
        }),
        new Forward(1, new ListCommand("a", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { Finished = new(1, 2), Due = new(3, 4) }),
        new Forward(1, new ListSchedulesCommand("default", ListPlace.Start, 9, BucketSet.All()) { NamePart = "report" }),
        new Forward(1, new ListSchedulesCommand("default", ListPlace.Start, 9, BucketSet.All()) { NamesOfTool = "a:b" }),
        new Forward(1, new ListCommand("a", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { Activities = 6, IsByDueTime = true }),
        new Forward(1, new ScheduleCommand("default", "s", ScheduleAction.SetCron) { Timing = new("@daily"), ExpectedDialect = "" }),
        new ForwardAnswer(1, new ScheduleShown(
            new("s", "w", new("@daily"), false, default, default, "", "") { LastRun = new(Workflow, 5, default) }, AckLevel.K)),
        new Forward(1, new DiscardSignalCommand("default", Workflow, "go", "1")),
        new ForwardAnswer(1, new RunStatus(default, 0, [], 0, [], 0, [], "", "") { DiscardedEvents = [("go", "1")] }),
        new ForwardAnswer(1, new ScheduleShown(null, AckLevel.K) { ReplacedOptions = new SubmissionOptions() }),
        new Forward(1, new ScheduleCommand("default", "s", ScheduleAction.Get) { WithDocument = true }),
        new Forward(1, new HistoryCommand("default", Workflow, new(7), 10) { WithSignals = true }),
        new ForwardAnswer(1, new HistoryShown(
            [new(new(7), HistoryKind.Event, "a: 1") { SignalName = "a", SignalJson = "1"u8.ToArray() }], true)
        {
            WithSignals = true,
        }),
        new ForwardAnswer(1, new ScheduleShown(null, AckLevel.K) { Definition = "{}"u8.ToArray(), Input = "1"u8.ToArray() }),
        new ForwardAnswer(1, new InputShown(default, default, "{}"u8.ToArray(), 1) { Checkpoint = "2"u8.ToArray() }),
        new Forward(1, new SubmitCommand(Workflow, "default", "k", "{}"u8.ToArray(), default, AckLevel.K)
        {
            Options = new SubmissionOptions { Policy = KeyPolicy.Replace, Call = new CallId(9, 1), ChainStart = new CallId(7, 1) },
            EnqueuedBy = Workflow,
        }),
        new Forward(1, new SignalCommand("default", Workflow, "ask", "1", "2"u8.ToArray())
        {
            Wait = TimeSpan.FromSeconds(3),
            MaySkipRuns = true,
        }),
        new ForwardAnswer(1, new Submitted(Workflow, AckLevel.K, false) { Reply = new RequestReply("3"u8.ToArray(), "", "") }),
        new ForwardAnswer(1, new Refused(RefusalReason.FailedPrecondition, "WORKFLOW_ENDED", "") { Successor = Workflow }),
    ];

    private static IEnumerable<PeerMessage> OfMethods()
    {
        var json = "{}"u8.ToArray();
        var rank = new EntryRank(new Term(2, new NodeId(7)), 3);
        var input = new DecisionInput(InputKind.Event, 1) { Json = json, Code = "A", Message = "b", EventId = "c", Seed = 4 };
        var call = new DecisionCommand(CommandKind.Call, 2) { Name = "a:b", Document = 1, Json = json, Source = "A.cs:1" };
        var failure = new DecisionCommand(CommandKind.Fail, 2) { DeadlineMs = 5, Code = "A", Message = "b" };
        StepView[] steps = [new(1, "a:b", Workflow, 0, "A.cs:1"), new(2, "", null, 5, "")];
        var row = new StepRow(steps[0], StepRowKind.Task, StepRowState.Failed)
        {
            Arguments = new(json, 2, ""),
            Result = new(default, 2_000, "a"),
            Code = "A",
            Message = "b",
            Attempt = 2,
            StartedMs = 3,
            DueMs = 4,
        };
        return
        [
            new RepairOpen(1, 5) { IsOfDrainingPartner = true },
            new TermAsks(77, [new TermAsk(Workflow, rank, 4, [new Dot(5, 6)], IsRepeated: true)]),
            new TermVotes(77, HasCaughtUp: true, [new TermVote(Workflow, rank.Term, 4, rank, [new Dot(5, 6)])]),
            new Dispatch(Attempt, 1, 2, 3, "a:b", json, TimeSpan.Zero)
            {
                ForWorker = new(7, "", "default", "", default) { Decide = new DecisionRequest(2, 1, 5, [input]) },
            },
            new Forward(1, new ReadJournalCommand("default", Workflow, 1, 2)),
            new ForwardAnswer(1, new JournalPage([new Decision(2, 5, [input], [call, failure])], FromStart: true, HasMore: true)),
            new Forward(1, new RunStatusCommand("default", Workflow)),
            new ForwardAnswer(1, new RunStatus(json, 2, steps, 2, [("go", "1")], 1, steps, "A", "b")),
            new Forward(1, new ForceCancelCommand("default", Workflow)),
            new Forward(1, new ForceCancelCommand("default", Workflow, KeepsEffects: true)),
            new Forward(1, new ListStepsCommand("default", Workflow, 2, 3) { Open = true, WithWholeValues = true }),
            new ForwardAnswer(1, new StepPage([row, new(steps[1], StepRowKind.Delay, StepRowState.Waiting)], 3, 4, 2, 1)),
        ];
    }

    private static IEnumerable<PeerMessage> OfLevelZero()
    {
        var context = new DotContext();
        context.AddRange(5, 1, 9);
        context.Add(new Dot(5, 12));
        var cells = new[] { CellOf(CellKind.Definition, default, 3), CellOf(CellKind.Result, new Subkey(1, 2, 3), 4), CellOf((CellKind)0x9E, new Subkey(7), 5) };
        yield return new PushCells([new DeltaFrame(17, 5, 3, 5, cells, null), new DeltaFrame(4095, 5, 1, 1, [], null)]);
        yield return new PushCells([new DeltaFrame(17, 5, 6, 7, [ClaimOf(1, 6), ClaimOf(2, 7)], null)]);
        yield return new PushAck(17, 5, 12);
        yield return new ClockAsk(long.MaxValue);
        yield return new ClockTell(-5, 1_700_000_000_000, true) { StepMs = -3_600_000 };
        yield return new ClockTell(-1, 1_700_000_000_000, true) { AwaitedSurvivors = [new NodeId(2), new NodeId(3)] };
        yield return new ClockOff(-3_600_000);
        yield return new ClockOff(0) { IsDiskFull = true };
        yield return new ClockAhead(20_000);
        yield return new RepairOpen(1, ulong.MaxValue);
        yield return new RepairOpen(2, 5) { Asked = BucketSet.All() };
        yield return new RepairOpen(1, 5) { Groups = [] };
        yield return new RepairOpen(1, 5) { Asked = BucketSet.All(), Groups = [0, 3, BucketGroups.Count - 1] };
        yield return new RepairGroups(1, [.. Enumerable.Range(0, BucketGroups.Count).Select(static group => (ulong)group << 50)], 77, 1_700_000_000_000);
        yield return new RepairDigests(1, false, [new BucketDigest(0, 1), new BucketDigest(4095, 2)], 77, 1_700_000_000_000);
        yield return new RepairGroups(1, [.. Enumerable.Range(0, BucketGroups.Count).Select(static group => (ulong)group << 50)], 77, 1_700_000_000_000) { Newest = ulong.MaxValue };
        yield return new RepairDigests(1, true, [], 77, 1_700_000_000_000) { Newest = 5 };
        yield return new WritersRetired(4096, [1, ulong.MaxValue - 1], [2, ulong.MaxValue]);
        yield return new WorkflowsRefused(4095, [new WorkflowId(1, 2), new WorkflowId(ulong.MaxValue, 0)]);
        yield return new RepairAsk(1, 17, context, null, []);
        yield return new RepairAsk(1, 17, new DotContext(), cells[1].Key, [1, 2, ulong.MaxValue]);
        yield return new RepairCells(1, DeltaFrame.Repair(17, cells, context), UInt128.MaxValue - 5, true);
        yield return new PeerBatch([new RepairAsk(1, 17, context, null, []), new RepairCells(0, DeltaFrame.Repair(18, cells, context), 5, true) { Since = context }, new PushAck(17, 5, 12)]);
        yield return new RepairSketchAsk(1, 17, 3, 8, 2);
        yield return new RepairSymbols(1, 17, 3, 8, [new CodedSymbol(1, 2, -300), new CodedSymbol(ulong.MaxValue, uint.MaxValue, 70_000)]);
        yield return new RepairNudge(17, true);
        yield return new GossipCells([new Rumour(new NodeId(7), new DeltaFrame(4096, 5, 3, 5, cells, null)), new Rumour(new NodeId(8), new DeltaFrame(0, 5, 1, 1, [], null))]);
        yield return new ContextAsk(17);
        yield return new ContextTell(17, context);
        yield return new Forward(9, new RemoveMemberCommand(new NodeId(7), true));
        yield return new ForwardAnswer(9, new MemberRemoved(new NodeId(7), 3, true, AckLevel.All, 2, 3));
        yield return new HandoffOffer(1L << 40, 4095);
        yield return new HandoffAnswer(1, 17, true, UInt128.MaxValue, context);
        yield return new Forward(9, new SubmitCommand(Workflow, "default", "key", new byte[] { 1, 2 }, new byte[] { 3 }, AckLevel.K));
        yield return new Forward(9, new SubmitCommand(Workflow, "default", "key", new byte[] { 1, 2 }, new byte[] { 3 }, AckLevel.K) { Plan = new byte[] { 4 } });
        yield return new Forward(9, new RaiseLevelCommand(1));
        yield return new ForwardAnswer(9, new LevelAccepted(1, AckLevel.K));
        yield return new Forward(9, new GetCommand("default", Workflow, TimeSpan.FromSeconds(1)) { Task = "a" });
        yield return new Forward(9, new CancelCommand("default", Workflow));
        yield return new Forward(9, new ExplainCommand("default", Workflow, "a"));
        yield return new ForwardAnswer(9, new Explained(Workflow, WorkflowState.Running, new NodeId(7), new NodeId(8), [new TaskExplanation("a", TaskState.Pending, WaitReason.Majority, "why", 5, 6)], 2));
        yield return new Forward(9, new ListCommand("default", ListPlace.Start, 10, 6, "name", "00ab", SomeBuckets()));
        yield return new ForwardAnswer(9, new Listed(
            [new WorkflowSummary(new ListPlace(new HlcTimestamp(77), Workflow), "name", WorkflowState.Partial, 3, 2, 1, 9) { Merges = Report() }], true, SomeBuckets()));
        yield return new Forward(9, new ListCommand("default", ListPlace.Start, 10, 6, "name", "00ab", SomeBuckets()) { MergedSinceUnixMs = 77 });
        yield return new ForwardAnswer(9, new Submitted(Workflow, AckLevel.K, true));
        yield return new ForwardAnswer(9, new Shown(View()));
        yield return new ForwardAnswer(Forward.FirstNumber, new Shown(ViewWithAttempts()));
        yield return new ForwardAnswer(9, new CancelAccepted(WorkflowState.Cancelling));
        yield return new ForwardAnswer(9, new Refused(RefusalReason.NotFound, "NOT_FOUND", "No such workflow."));
        yield return new CreditDemand(1, 2, 3, 4, 5, 6);
        yield return new CreditGrant(1, 2, 3, true);
        yield return new Dispatch(Attempt, 1, 2, 3, "builtin:echo", "{}"u8.ToArray(), TimeSpan.FromSeconds(30)) { TaskName = "a" };
        yield return new Dispatch(Attempt, 1, 2, 3, "builtin:echo", "{}"u8.ToArray(), TimeSpan.FromSeconds(30)) { TaskName = "a", LeaseUntilUnixMs = 1_700_000_000_000 };
        yield return new MajorityAsk(77, [new AskedLease(Attempt, [1, 2], [new NodeId(7), new NodeId(8)], 99), new AskedLease(Attempt with { Task = 4 }, [], [new NodeId(7)], 1)]);
        yield return new MajorityVotes(77, [new LeaseVote(Attempt, VoteVerdict.Granted, 0, 0), new LeaseVote(Attempt with { Task = 4 }, VoteVerdict.Held, 5, 9_999)]);
        yield return new LeaseExtended(1_700_000_000_000, [Attempt, Attempt with { Task = 4 }]);
        yield return new StopAttempt(Attempt);
        yield return new AttemptHandedBack(Attempt);
        yield return new AttemptsRunning(1, [Attempt, Attempt with { Task = 4 }]);
        yield return new AttemptEnded(Attempt, new AttemptOutcome(AttemptOutcomeKind.Failed, default, new TaskFailure("CODE", "why", true), 10, 20));
        yield return new AttemptEnded(Attempt, new AttemptOutcome(AttemptOutcomeKind.Failed, default, new TaskFailure("CODE", "why", true, TimeSpan.FromSeconds(5)), 10, 20));
        yield return new AttemptEndedAck(Attempt);
    }

    /// <summary>The messages and forms that came with language level 1.</summary>
    public static IEnumerable<PeerMessage> OfWorkers()
    {
        var (json, progress) = ("{}"u8.ToArray(), new TaskProgress(5, "half"));
        var notes = new AttemptNotes(Attempt, 7, 3, [new LogEntry(9, "info", "größe")], 2, json);
        yield return new WorkerCatalog(
            1, 2, [new WorkerGroup(1, "a", ["a:b"], ["gpu"], true) { Workers = 1, Slots = 4, WorkerIds = ["w"], Tripped = 1, Versions = [2] }]);
        yield return new WorkerCatalogAck(3, 1, 2);
        yield return new CreditDemand(1, 2, 3, 4, 5, 6) { Group = 7 };
        yield return new CreditGrant(1, 2, 3, true) { Group = 7 };
        var precedence = new Precedence(Priority.Low, 1_700_000_000_000, 77, 3);
        var permit = new PermitId(new LimitKey("default", "db", TimeSpan.FromMinutes(1)), Attempt, 9);
        yield return new CreditDemand(1, 2, 3, 4, 5, 6) { Bids = [new Bid(precedence, 12)] };
        yield return new CreditGrant(1, 2, 3, true) { Load = new SlotLoad(4, Priority.Low, 2, Priority.High, true), Keys = [77, 0] };
        yield return new Dispatch(
            Attempt, 1, 2, 3, "builtin:echo", "{}"u8.ToArray(), TimeSpan.FromSeconds(1))
        { Preemptible = Priority.Low };
        yield return new Dispatch(Attempt, 1, 2, 3, "http:get", "{}"u8.ToArray(), TimeSpan.FromSeconds(1))
        { Preemptible = Priority.Low, HasPrivateHttp = true, Call = new CallTerms(7, "$SECRET-1", "default") };
        yield return new Forward(1, new SignalCommand("default", Attempt.Workflow, "approval", "one", "1"u8.ToArray()));
        yield return new Forward(1, new RetryCommand("default", Attempt.Workflow, "a") { NewKey = true, RequestId = "r", Reason = "why" });
        yield return new Forward(1, new HistoryCommand("default", Attempt.Workflow, new(7), 10));
        yield return new ForwardAnswer(1, new HistoryShown([new(new(7), HistoryKind.Failed, "no") { Task = "a/b" }], true));
        yield return new ForwardAnswer(1, new Operated(AckLevel.K, ["a"], 1));
        yield return new UsageReport("default", new NamespaceUse(1, 2), [Attempt.Workflow]);
        yield return new Forward(1, new ScheduleCommand("default", "a", ScheduleAction.Create) { Timing = new("@every 1s") });
        yield return new Forward(
            1, new SubmitCommand(Attempt.Workflow, "default", "k", "{}"u8.ToArray(), default, AckLevel.K) { Zone = new("HST", -600) });
        yield return new Forward(1, new NamespacesCommand(new NamespaceLimits("a", 1, 2, 3, 4)));
        yield return new Preempt(1, 7, Priority.High);
        yield return new PermitAsks(
            5, [new PermitAsk(permit, PermitStep.Hold, 4, OnLimit.CancelNew, precedence, 8, "a", TimeSpan.FromSeconds(2))]);
        yield return new PermitAsks(5, [new PermitAsk(permit, PermitStep.Release)]);
        yield return new PermitAnswers([new PermitAnswer(permit, PermitVerdict.Waiting, 5, "Held by a.")]);
        yield return new ForwardAnswer(
            9, new Refused(RefusalReason.ResourceExhausted, "QUEUE_FULL", "") { RetryAfter = TimeSpan.FromSeconds(3) });
        yield return new Dispatch(
            Attempt, 1, 2, 3, "a:b", json, default)
        { ForWorker = new WorkerTerms(7, "gpu", "default", "trace", json) };
        yield return new AttemptsHeld(2, [new HeldAttempt(Attempt, null), new HeldAttempt(Attempt, progress)]);
        yield return notes;
        yield return new Forward(1, new GetCommand("default", Workflow, default) { Page = (5, 2) });
        yield return new ForwardAnswer(1, new Shown(View()) { Page = (5, 9) });
        yield return new AttemptNotesAck(Attempt, 7, 4, 2, true);
        yield return new AttemptEnded(
            Attempt, new(AttemptOutcomeKind.Succeeded, json, TaskFailure.None, 1, 2))
        { Notes = notes, IsFromWorker = true };
        yield return new Forward(1, new CancelCommand("default", Workflow) { By = new Principal("ada", "submit") });
        yield return new ForwardAnswer(1, new Shown(View() with { SubmittedBy = "ada", CancelledBy = "ops" }));
        yield return new Forward(1, new RevokeTokenCommand(7));
        yield return new ForwardAnswer(1, new TokenRevoked(AckLevel.K));
        yield return new Dispatch(Attempt, 1, 2, 3, "http:get", json, new(9)) { HasPrivateHttp = true, Preemptible = Priority.Low };
        yield return new Forward(1, new LogsCommand("default", Workflow, "t", 1, 5));
        yield return new Forward(1, new SubmitCommand(Workflow, "default", "", json, json, AckLevel.K) { Trace = "trace" });
        yield return new ForwardAnswer(1, new LogsShown(View().Tasks[0] with { Progress = progress }, 1, notes.Entries, 4));
    }

    /// <summary>With the fields of language level 4.</summary>
    private static IEnumerable<PeerMessage> OfLevelFour()
    {
        var late = new AttemptEnded(Attempt, new(AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None, 10, 20)) { IsLate = true };
        var withGap = new DotContext();
        withGap.AddRange(5, 3, 9);
        var (call, headers) = (new CallId(1_800_000_000_000_000, ulong.MaxValue), """{"a":"b"}"""u8.ToArray());
        var terms = new SubmissionOptions { Policy = KeyPolicy.Replace, Call = call, Headers = headers, After = Workflow, FailureHandler = "a:b" };
        var snooze = new TaskFailure("SNOOZED", "", true, TimeSpan.FromMinutes(1)) { IsSnooze = true };
        var brief = new RunBrief(RunActivity.Retrying, 1_700_000_000_000, "order-7", "orderId: 7");
        var details = new RunDetails(Concerns.Approval, null, [new("a", "sign-off") { NeedsApproval = true }], 1, false)
        {
            Added = new(5, 2),
            Retry = new(2, Failure),
        };
        var row = new WorkflowSummary(new(new(77), Workflow), "name", WorkflowState.Running, 9, 2, 0, 0);
        var waits = new TaskExplanation("a", TaskState.Running, WaitReason.Event, "why", 5, 6) { Event = "go" };
        var part = new OverviewPart(7, 99, [new(1, 2, 3) { Scheduled = 2 }], [1, 2], [], [], []) { Activities = [0, 1, 2] };
        return
        [
            new RepairAsk(1, 17, new DotContext(), null, []) { OldWorkflows = [new(Workflow, new(ulong.MaxValue))] },
            new WorkflowsRefused(17, [Workflow]) { Origins = ulong.MaxValue },
            new RepairAsk(1, 17, withGap, null, []),
            new RepairCells(1, DeltaFrame.Repair(17, [], null), 0, true) { LowWaterMark = new(ulong.MaxValue) },
            new MemoryReport(1L << 36, 1) { CanArchive = true },
            new MemoryReport(1L << 36, 1) { AwaitsCheckpoint = true },
            new Forward(1, new BackupCommand(17, 0) { SkipsUnreadable = true }),
            new ForwardAnswer(1, new BackupPage(default, DeltaFrame.Repair(17, [], null), IsArchived: true, IsLast: true) { SkippedWorkflows = 3 }),
            late,
            late with { IsFromWorker = true },
            .. OfMethods(),
            new AttemptEndedAck(Attempt) { AwaitsHandler = true },
            new Forward(1, new SubmitCommand(Workflow, "default", "k", headers, default, AckLevel.K)
            {
                Options = terms,
                IsNewCall = true,
                Aliases = ["a:c"],
            }),
            new Forward(1, new ScheduleCommand("default", "a", ScheduleAction.Create) { Options = terms }),
            new Forward(1, new CancelKeyCommand("default", "k", call) { IsNewCall = true }),
            new Forward(1, new RescheduleCommand("default", Workflow, 1_800_000_000_000) { RequestId = "r" }),
            new ForwardAnswer(1, new Refused(RefusalReason.FailedPrecondition, "CALL_OUT_OF_ORDER", "") { Call = call }),
            new ForwardAnswer(1, new InputShown(default, default, default, 0) { Headers = headers }),
            new AttemptEnded(Attempt, new(AttemptOutcomeKind.Failed, default, snooze, 10, 20)),
            new Dispatch(Attempt, 1, 2, 3, "a:b", headers, TimeSpan.Zero)
            {
                ForWorker = new(7, "", "default", "", default) { Headers = headers },
            },
            new Forward(1, new ListCommand("default", ListPlace.Start, 10, 6, "", "", SomeBuckets()) { Activities = 6, Key = "order-7" }),
            new ForwardAnswer(1, new Listed([row with { Details = details, Brief = brief }], false, SomeBuckets())),
            new ForwardAnswer(1, new Shown(View() with { Brief = brief })),
            new ForwardAnswer(1, new Shown(View() with { Brief = brief }) { IsDelta = true }),
            new ForwardAnswer(1, new Explained(Workflow, WorkflowState.Running, new NodeId(7), new NodeId(8), [waits], 0)),
            new ForwardAnswer(1, new Overview([part], false, SomeBuckets())),
        ];
    }

    /// <summary>What only nodes of language level 3 are sent.</summary>
    private static IEnumerable<PeerMessage> OfLevelThree() =>
    [
        new Forward(1, new ScheduleCommand("default", "a", ScheduleAction.Trigger) { CountsForOverlap = true }),
        new MemoryReport(1L << 36, 1L << 35),
        new MemoryReport(1L << 36, 1) { IsDiskShort = true },
        new MemoryReport(1L << 36, 1) { IsMakingRoom = true },
        new BucketsLacked(BucketSet.All()),
        new PushAck(17, 5, 0) { BeyondGap = new WriteRange(12, 15) },
        new ListUnderWay(long.MaxValue),
        new Forward(1, new RollbackCommand("default", Workflow, "orders.1")),
        new Forward(1, new WaiveCommand("default", Workflow, "charge") { Reason = "paid in cash" }),
        new Forward(1, new KeepEffectsCommand("default", Workflow)),
        new AttemptHasKey(Attempt),
        new Forward(1, new FindCommand("default", "order-7")),
        new ForwardAnswer(1, new Found(Workflow)),
        new Forward(1, new ElectCommand([new Ballot(new NodeId(7), new NodeId(9))])),
        new ForwardAnswer(1, new VotesCounted([new VoteCount(new NodeId(9), 3)])),
        new Forward(1, new ResumeClusterCommand()),
        new ForwardAnswer(1, new ClusterResumed(WasPaused: true, AckLevel.K)),
        new Forward(1, new BackupCommand(17, 1_700_000_000_000, new PageCursor(new NodeId(7), 5, 2))),
        new ForwardAnswer(1, new BackupPage(new PageCursor(new NodeId(7), 5, 2), DeltaFrame.Repair(17, [], null), IsArchived: true, IsLast: false)),
        new WritesAsk(1, 17),
        new WritesTell(1, new DotContext(), IsComplete: true, HasCopiedFromAll: false),
        new RepairCells(1, DeltaFrame.Repair(17, [], null), 0, true) { Pause = DeltaFrame.Repair(Buckets.System, [], null) },
        new Forward(1, new InputCommand("default", Workflow, "t", 2)),
        new ForwardAnswer(1, new InputShown("1"u8.ToArray(), "{}"u8.ToArray(), "[]"u8.ToArray(), 2)),
        new Forward(1, new OverviewCommand("default", SomeBuckets())),
        new ForwardAnswer(1, new Overview(
            [new(7, 99, [new(1, 2, 3)], [1, 2], [new(2, Failure, 5)], [new("a:b", 2, 1)], ["other"])], false, SomeBuckets())),
        new Forward(1, new ListCommand("default", ListPlace.Start, 10, 6, "", "", SomeBuckets())
        {
            Focus = new RunFocus(Concerns.Stuck, "part", "a:b", "CODE"),
        }),
    ];

    private static RunFailure Failure => new("g/a", "a:b", "CODE", "why");

    private static IEnumerable<PeerMessage> OfOperations()
    {
        var place = new ListPlace(new HlcTimestamp(77), Workflow);
        var facts = new RunFacts(["a=b"], true, Workflow)
        {
            OutputError = "CODE: why",
            Rollback = new(1, 2, 3, 4) { Effects = [new("charge", 7, EffectStanding.Failed, Workflow, "CODE", "why")] },
        };
        var schedule = new ScheduleView("a", "name", new("@daily"), true, new(1, Workflow, 2, true, 3, 4), new(5, 6), "ada", "waits")
        {
            Labels = ["declared-by=shop"],
        };
        var task = ViewWithAttempts().Tasks[0] with { Progress = new TaskProgress(5, "half"), Child = Workflow };
        var stolen = new TaskRun(1, new NodeId(7), new NodeId(8), new HlcTimestamp(5), true, 77, "") { StolenFrom = new NodeId(9) };
        var merges = Report() with { Tasks = [Report().Tasks[0] with { Runs = [stolen] }] };
        var lost = new AttemptOutcome(AttemptOutcomeKind.Stopped, default, new("WORKER_LOST", "The worker w 1 was lost.", true), 1, 2);
        var details = new RunDetails(Concerns.Approval, Failure, [new("g/w", "approval")], 2, true);
        var permit = new PermitId(new LimitKey("default", "db", TimeSpan.FromMinutes(1)), Attempt, 9);
        Command[] commands =
        [
            new GetCommand("default", Workflow, default, 7) { AcceptsDelta = true },
            new PauseCommand("default", Workflow, true),
            new PauseCommand("default", Workflow, false),
            new DeleteCommand("default", Workflow) { Reason = "why" },
            new AdmitCommand("default", Workflow, 3),
            new NamespacesCommand(null),
            new ListSchedulesCommand("default", place, 10, SomeBuckets()),
            new ListCommand("default", place, 10, 6, "name", "00ab", SomeBuckets())
            {
                Search = new(["a=b"], "CODE", 1, 2, true, true),
                WithDetails = true,
            },
        ];
        Reply[] replies =
        [
            new Shown(View() with { Tasks = [task], Merges = merges, Facts = facts, SubmittedBy = "ada" }) { Page = (0, 2) },
            new Shown(View()) { IsDelta = true },
            new LogsShown(task with { DroppedAttempts = 30 }, 2, [], 0),
            new Listed([new(place, "name", WorkflowState.Running, 3, 2, 1, 0) { Facts = facts, Details = details }], false, SomeBuckets()),
            new SchedulesListed([new ListedSchedule(place, schedule)], true, SomeBuckets()),
            new ScheduleShown(schedule, AckLevel.K),
            new NamespacesShown([new NamespaceLimits("a", 1, 2, 3, 4)]),
            new NamespaceUse(1, 2),
            new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN", $"Workflow {Workflow} already uses it.") { Holder = Workflow },
        ];
        return
        [
            .. commands.Select(static one => new Forward(1, one)),
            .. replies.Select(static one => new ForwardAnswer(Forward.FirstNumber, one)),
            new Dispatch(Attempt, 1, 2, 3, "builtin:echo", "{}"u8.ToArray(), new(9)) { Call = new CallTerms(7, "", "default") },
            new AttemptEnded(Attempt, lost) { LostWorker = "w 1" },
            new ForwardAnswer(1, new Operated(AckLevel.K, ["a"], 1) { Warning = "mind" }),
            new PermitAsks(5, [new PermitAsk(permit, PermitStep.Release) { IsAdaptive = true, End = AttemptHealth.Bad }]),
            new AttemptEnded(Attempt, lost) { LostWorker = "w 1", HandlerAttempts = 3 },
        ];
    }

    private static Cell CellOf(CellKind kind, Subkey subkey, ulong seq) =>
        new(new CellKey(Workflow, kind, subkey), new HlcTimestamp(1000 + seq), new NodeId(7), new Dot(5, seq), new byte[] { 1, 2, 3 });

    private static Cell ClaimOf(ulong task, ulong seq)
    {
        var detail = TaskStatusDetail.Empty with { Executor = new NodeId(0x5EED_0000_0000_0001), ExecutorEpoch = 3 };
        var status = new Swim.Core.State.TaskStatus(0, TaskState.Claimed, 1, new HlcTimestamp(1000 + seq), new NodeId(7), detail);
        return new(new CellKey(Workflow, CellKind.Status, new Subkey(task)), status.Timestamp, status.Node, new Dot(5, seq), CellPayloads.Encode(status));
    }

    private static BucketSet SomeBuckets()
    {
        var set = new BucketSet();
        set.Add(0);
        set.Add(4095);
        return set;
    }

    public static WorkflowView ViewWithAttempts() => View() with
    {
        Tasks = [View().Tasks[0] with { Attempts = [new AttemptView(3, 2, new NodeId(7), new TaskFailure("CODE", "why", false), 2, new OutputTail("out"u8.ToArray(), new byte[] { 255 }))] }],
    };

    public static WorkflowView View() => new(
        Workflow, "default", "name", WorkflowState.Partial,
        [new TaskView("a", "builtin:echo", ["b"], TaskState.Failed, 2, new NodeId(7), "1"u8.ToArray(), 1, new TaskFailure("CODE", "why", true), 1, 2) { Generation = 3, StaleInputs = ["b"] }],
        "null"u8.ToArray(), 1, 3, 4, AckLevel.K)
    {
        Merges = Report(),
    };

    private static MergeReport Report() => new(
        [new TaskMerge("b", 1, WinReason.Earlier, false, [
            new TaskRun(1, new NodeId(7), new NodeId(8), new HlcTimestamp(5), true, 77, ""), new TaskRun(2, new NodeId(9), new NodeId(8), new HlcTimestamp(6), false, 0, "CODE")])],
        [new FedConsumer("a", 0, 2, new NodeId(7), ["b"], FlipAnswer.Accepted)], new WorkflowId(3, 4), 55, 1, 1);
}
