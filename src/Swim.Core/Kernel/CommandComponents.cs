using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>
/// Creates and wires the components that forward and serve API commands, and routes the state core's inputs to them. <c>ReplicaInputs</c>
/// calls it for each command, message and timer tick, and <c>CommandTable</c> uses its properties to dispatch a command to its handler.
/// </summary>
internal sealed class CommandComponents
{
    private readonly TurnContext _turn;
    private readonly CellStore _store;
    private readonly RunTable _runs;
    private readonly PlanningWorklist _plans;
    private readonly DurabilityWaitTable _durabilityWaits;
    private readonly ParkedCommandTable _parked;
    private readonly HistoryLister _lister;
    private readonly CountCacheTable _counts;
    private readonly ListHandler _lists;
    private readonly ContinuationCanceller _continuations;
    private readonly AbandonedHandlerTable _abandoned;

    public CommandComponents(ReplicaComponents components)
    {
        var (turn, store, writes, replicator) = (components.Turn, components.Store, components.Writes, components.Replicator);
        (_turn, _store, _runs, _plans) = (turn, store, components.Runs, components.DuePlans);
        Relay = new CommandRelay(turn, store, new NotFoundPolicy(turn, replicator.RepairedPeers));
        _durabilityWaits = new DurabilityWaitTable(turn, store, replicator.Acks, replicator.Pusher);
        Quarantine = new CrashQuarantine(turn, store, writes);
        Finder = new WorkflowFinder(turn, store);
        Gets = new GetServer(turn, store, replicator.Acks, replicator.Pusher, Finder);
        var heldText = new HeldDecisionText(turn, components.Planner.Holds.Checker, replicator.RepairedPeers);
        _abandoned = new AbandonedHandlerTable(turn, store);
        Explainer = new Explainer(
            turn, store, writes.Memory, components.Planner, components.PlannerRole, components.Agreement, heldText, _abandoned);
        HeldWork = new HeldWorkMonitor(turn, store, components.Planner.Holds, heldText);
        MethodMonitor = new MethodHealthMonitor(turn, store, components.Runs, components.Agreement);
        var quorum = new QuorumChanges(turn, writes, components.PlannerRole, components.Agreement);
        var keyHistory = new KeyHistory(turn, store, writes);
        _parked = new ParkedCommandTable(turn, store);
        var redirector = new RunRedirector(turn, store, _parked);
        Changes = new WorkflowChangeServer(
            turn, writes, Finder, _durabilityWaits, components.DuePlans, components.PlannerRole, quorum, keyHistory,
            redirector, components.Planner.Holds, components.Planner.Keys.Absences, _abandoned);
        Signals = new SignalServer(turn, store, writes, Finder, _durabilityWaits, quorum, replicator.Acks, _parked, redirector);
        _continuations = new ContinuationCanceller(turn, store, replicator.Readiness, replicator.RepairedPeers, Relay);
        JobKeys = new JobKeyServer(
            turn, store, writes, components.Planner.JobKeys, components.PlannerRole, _durabilityWaits, replicator.WriterCap, keyHistory,
            replicator.Readiness.Clock, _continuations);
        KeyRenewer = new KeyRenewer(turn, store, keyHistory, JobKeys, replicator.ArchiveLoader);
        UnconfirmedCalls =
            new UnconfirmedCallResolver(turn, store, writes, KeyRenewer, JobKeys, components.Planner.JobKeys, replicator.ArchiveLoader);
        NamespaceLimiter = new NamespaceLimiter(turn, store);
        Preference = new SubmissionPreference(turn, store);
        System = new SystemHandler(turn, store, writes, replicator.Acks, replicator.RepairedPeers);
        Schedules = new ScheduleClock(turn, store, writes, components.PlannerRole, components.Planner.Waiting.Offers, Relay.SendInternal);
        ScheduleServer = new ScheduleServer(turn, store, writes, Schedules, _durabilityWaits, Relay, components.PlannerRole);
        Backups = new BackupServer(turn, store, replicator);
        var archiveGate = new ArchiveLoadGate(turn, store, replicator.ArchiveLoader, keyHistory, KeyRenewer);
        KeyWaits = new KeyWaitTable(turn, store, components.Planner.Keys, replicator.InitialSync, OnKeyDecided);
        components.Planner.Holds.OnKeyCheckAdvanced = KeyWaits.MarkDue;
        HeldSkips = new HeldSkipResolver(turn, store, writes, JobKeys, replicator.ArchiveLoader, components.DuePlans);
        HeldCalls =
            new HeldCallResolver(store, writes, components.Planner.JobKeys, keyHistory, replicator.ArchiveLoader, components.Planner.Holds);
        Submissions = new SubmissionServer(turn, store, writes, Finder, _durabilityWaits, Relay)
        {
            WriterCap = replicator.WriterCap,
            Backlog = components.Planner.Waiting.Backlog,
            PlannerRole = components.PlannerRole,
            Plans = components.DuePlans,
            ArchiveGate = archiveGate,
            JobKeys = JobKeys,
            Renewer = KeyRenewer,
            Keys = components.Planner.Keys,
            KeyWaits = KeyWaits,
        };
        var offers = components.Planner.Waiting.Offers;
        var memoryLister = new WorkflowLister(turn, store, replicator.Acks, offers, components.Agreement, HeldWork);
        _counts = new CountCacheTable(turn);
        components.Runs.OnRunChanged = _counts.OnChanged;
        var overviews = new OverviewCache(turn, store, _counts, memoryLister, offers, components.Agreement, HeldWork);
        Attention = new AttentionMonitor(turn, components.Runs, offers, components.Agreement, HeldWork);
        Scanner = new RunScanner(turn, store, components.Runs);
        _lister = new HistoryLister(
            turn, store, memoryLister, overviews, Scanner, replicator.Jobs, replicator.ArchiveLoader,
            () => new DormantConcernFinder(turn, offers, components.Agreement));
        _lists = new ListHandler(turn, store, replicator.Readiness, replicator.InitialSync, List);
        Server = new CommandServer(
            turn, store, replicator.Readiness, replicator.InitialSync, Quarantine, archiveGate, components.Demoted,
            (caller, command) => CommandTable.Serve(this, caller, command));
    }

    public CommandRelay Relay { get; }

    public CommandServer Server { get; }

    public CrashQuarantine Quarantine { get; }

    public WorkflowFinder Finder { get; }

    public RunScanner Scanner { get; }

    public SubmissionServer Submissions { get; }

    public KeyWaitTable KeyWaits { get; }

    public GetServer Gets { get; }

    public Explainer Explainer { get; }

    public HeldWorkMonitor HeldWork { get; }

    public MethodHealthMonitor MethodMonitor { get; }

    public AttentionMonitor Attention { get; }

    public WorkflowChangeServer Changes { get; }

    public SignalServer Signals { get; }

    public JobKeyServer JobKeys { get; }

    public KeyRenewer KeyRenewer { get; }

    public HeldCallResolver HeldCalls { get; }

    public HeldSkipResolver HeldSkips { get; }

    public UnconfirmedCallResolver UnconfirmedCalls { get; }

    public NamespaceLimiter NamespaceLimiter { get; }

    public SubmissionPreference Preference { get; }

    public SystemHandler System { get; }

    public ScheduleClock Schedules { get; }

    public ScheduleServer ScheduleServer { get; }

    public BackupServer Backups { get; }

    /// <summary>Handles a command from this node's own API.</summary>
    public void OnCommand(long commandId, Command command)
    {
        if (command is PageCommand page) _lists.OnCommand(commandId, page);
        else Relay.OnCommand(commandId, (BucketCommand)command);
    }

    /// <summary>Handles a message about commands, and ignores any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case Forward { Command: BucketCommand command } forward:
                Server.OnForward(new CommandOrigin(from, forward.Request), command);
                break;
            case Forward { Command: PageCommand command } forward:
                _lists.OnForward(new CommandOrigin(from, forward.Request), command);
                break;
            case ForwardAnswer { Reply: PageReply page } answer:
                _lists.OnAnswer(from, answer.Request, page);
                break;
            case ForwardAnswer answer:
                Relay.OnAnswer(from, answer);
                break;
            case ListUnderWay progress:
                _lists.OnInProgress(from, progress.Request);
                break;
            case ContinuationsRequest request:
                _continuations.OnRequest(from, request);
                break;
            case ContinuationsResponse response:
                _continuations.OnResponse(from, response);
                break;
            case AbandonedHandler handler:
                _abandoned.OnReport(handler);
                break;
            case UsageReport report:
                NamespaceLimiter.OnReport(from, report);
                break;
            case WritesAsk request:
                Backups.CompletenessChecker.OnWritesRequest(from, request);
                break;
            case WritesTell response:
                Backups.CompletenessChecker.OnWritesResponse(from, response);
                break;
        }
    }

    /// <summary>Explains a workflow. A dormant run is planned first, because only then does the planner know why its tasks wait.</summary>
    public Reply Explain(ExplainCommand command)
    {
        if (!_turn.IsDiskFull && _store.Find(command.Bucket)?.IsLoadedDormant(command.Id.Place) == true) _plans.PlanNow(command.Id);
        return Explainer.Serve(command);
    }

    /// <summary>Returns true while a command is waiting for the workflow.</summary>
    public bool IsAwaited(WorkflowId workflow) =>
        Gets.Has(workflow) || _durabilityWaits.Has(workflow) || _parked.Has(workflow) || KeyWaits.Has(workflow);

    /// <summary>Replies to the commands that were waiting for these workflows to change or replicate.</summary>
    public void Reevaluate(IEnumerable<WorkflowId> changed)
    {
        foreach (var workflow in changed)
        {
            Gets.Reevaluate(workflow);
            _durabilityWaits.Reevaluate(workflow);
            _parked.Reevaluate(workflow);

            // Once no command is waiting for the workflow, its cached state can be freed.
            if (!Gets.Has(workflow) && !_parked.Has(workflow) && _store.Find(workflow)?.Observer is DerivedRun run) _runs.TrimIfSmall(run);
        }
    }

    /// <summary>
    /// Called when peers have confirmed writes in the bucket, which may make them as durable as a waiting command requires.
    /// </summary>
    public void OnAcked(int bucket)
    {
        if (Gets.Count > 0 || _durabilityWaits.Count > 0)
        {
            var awaited = Gets.InBucket(bucket);
            awaited.AddRange(_durabilityWaits.InBucket(bucket));
            awaited.SortDistinct();
            Reevaluate(awaited);
        }

        System.Reevaluate();
    }

    /// <summary>Called when this node has dropped its copy of the bucket.</summary>
    public void OnDropped(int bucket)
    {
        Gets.OnDrop(bucket);
        _durabilityWaits.OnDrop(bucket);
    }

    /// <summary>Runs the periodic work of all components. While the disk is full, no write is acknowledged.</summary>
    public void OnTick()
    {
        if (!_turn.IsDiskFull) _durabilityWaits.OnTick();
        Gets.OnTick();
        _parked.OnTick();
        KeyWaits.OnTick();
        NamespaceLimiter.OnTick();
        Preference.OnTick();
        Quarantine.OnTick();
        Relay.OnTick();
        if (!_turn.IsDiskFull) System.Reevaluate();
        _lists.OnTick();
        if (!_turn.IsDiskFull) _continuations.OnTick();
        _abandoned.OnTick();
        Backups.OnTick();
        HeldWork.OnTick();
        MethodMonitor.OnTick();
        Attention.OnTick();
        _counts.OnTick();
    }

    private Reply? OnKeyDecided(KeyWait wait, WorkflowCells proposal) => Submissions.OnKeyDecided(wait, proposal);

    private PageReply? List(PageCommand command, BucketSet served, BucketSet missing, Action<PageReply?> onCompleted) => command switch
    {
        ListSchedulesCommand schedules => ScheduleServer.List(schedules, served, missing),
        OverviewCommand overview => _lister.Count(overview, served, missing, onCompleted),
        _ => _lister.List((ListCommand)command, served, missing, onCompleted),
    };
}
