using Swim.Core.Api;
using Swim.Core.Backups;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Schedules;
using Swim.Core.Sealing.Search;

namespace Swim.Core.Kernel;

/// <summary>
/// Creates and wires the components that forward and serve API commands, and routes the state core's inputs to them. <c>ReplicaInputs</c>
/// calls it for each command, message and timer tick, and <c>CommandTable</c> uses its properties to dispatch a command to its handler.
/// </summary>
internal sealed class CommandParts
{
    private readonly ReplicaCall _call;
    private readonly CellStore _store;
    private readonly RunTable _runs;
    private readonly SubmitWaits _submitWaits;
    private readonly ParkedCalls _parked;
    private readonly HistoryLister _lister;
    private readonly ListHandler _lists;

    public CommandParts(ReplicaParts parts)
    {
        var (call, store, writes, replicator) = (parts.Call, parts.Store, parts.Writes, parts.Replicator);
        (_call, _store, _runs) = (call, store, parts.Runs);
        Relay = new CommandRelay(call, store, new Absence(call, replicator.Copied));
        _submitWaits = new SubmitWaits(call, store, replicator.Acks);
        Offenders = new Offenders(call, store, writes);
        Finder = new WorkflowFinder(call, store);
        Gets = new GetWaits(call, store, replicator.Acks, Finder);
        Explainer = new Explainer(call, store, writes.Memory, parts.Planner, parts.Duties, parts.Agreement);
        Methods = new MethodWatch(call, store, parts.Runs, parts.Agreement);
        var firm = new FirmChanges(call, writes, parts.Duties, parts.Agreement);
        var keyHistory = new KeyHistory(call, store, writes);
        _parked = new ParkedCalls(call, store);
        var redirects = new Redirects(call, store, _parked);
        Changes = new WorkflowChanges(call, writes, Finder, _submitWaits, parts.Due, parts.Duties, firm, keyHistory, redirects);
        Signals = new SignalCalls(call, writes, Finder, _submitWaits, firm, replicator.Acks, _parked, redirects);
        Keys = new KeyCalls(
            call, store, writes, parts.Planner.Keys, parts.Duties, _submitWaits, replicator.Cap, keyHistory, replicator.Readiness.Clock);
        Accounts = new NamespaceAccounts(call, store);
        System = new SystemHandler(call, store, writes, replicator.Acks, replicator.Copied);
        Schedules = new ScheduleClock(call, store, writes, parts.Duties, parts.Planner.Waiting.Offers, Relay.AskForPart);
        ScheduleServer = new ScheduleServer(call, store, writes, Schedules, _submitWaits, Relay, parts.Duties);
        Backups = new BackupServer(call, store, replicator);
        var history = new SealedCommands(call, replicator.Loads, keyHistory);
        Submissions = new Submissions(call, store, writes, Finder, _submitWaits, Relay)
        {
            Cap = replicator.Cap,
            Backlog = parts.Planner.Waiting.Backlog,
            Duties = parts.Duties,
            Plans = parts.Due,
            History = history,
            Keys = Keys,
        };
        var offers = parts.Planner.Waiting.Offers;
        var held = new WorkflowLister(call, store, replicator.Acks, offers, parts.Agreement);
        var overviews = new Overviews(call, offers, parts.Agreement);
        Scans = new RunScans(call, store, parts.Runs);
        _lister = new HistoryLister(call, store, held, overviews, Scans, replicator.Jobs, replicator.Loads);
        _lists = new ListHandler(call, store, replicator.Readiness, replicator.InitialSync, List);
        Server = new CommandServer(
            call, store, replicator.Readiness, replicator.InitialSync, Offenders, history,
            (asker, command) => Calls.Serve(this, asker, command));
    }

    public CommandRelay Relay { get; }

    public CommandServer Server { get; }

    public Offenders Offenders { get; }

    public WorkflowFinder Finder { get; }

    public RunScans Scans { get; }

    public Submissions Submissions { get; }

    public GetWaits Gets { get; }

    public Explainer Explainer { get; }

    public MethodWatch Methods { get; }

    public WorkflowChanges Changes { get; }

    public SignalCalls Signals { get; }

    public KeyCalls Keys { get; }

    public NamespaceAccounts Accounts { get; }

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
                Server.OnForward(new Origin(from, forward.Request), command);
                break;
            case Forward { Command: PageCommand command } forward:
                _lists.OnForward(new Origin(from, forward.Request), command);
                break;
            case ForwardAnswer { Reply: PageReply page } answer:
                _lists.OnAnswer(from, answer.Request, page);
                break;
            case ForwardAnswer answer:
                Relay.OnAnswer(from, answer);
                break;
            case ListUnderWay word:
                _lists.OnUnderWay(from, word.Request);
                break;
            case UsageReport report:
                Accounts.OnReport(from, report);
                break;
            case WritesAsk ask:
                Backups.Checks.OnAsk(from, ask);
                break;
            case WritesTell tell:
                Backups.Checks.OnTell(from, tell);
                break;
        }
    }

    /// <summary>Returns true while a command is waiting for the workflow.</summary>
    public bool Awaits(WorkflowId workflow) => Gets.Has(workflow) || _submitWaits.Has(workflow) || _parked.Has(workflow);

    /// <summary>Replies to the commands that were waiting for these workflows to change or replicate.</summary>
    public void Review(IEnumerable<WorkflowId> changed)
    {
        foreach (var workflow in changed)
        {
            Gets.Review(workflow);
            _submitWaits.Review(workflow);
            _parked.Review(workflow);
            if (!Gets.Has(workflow) && !_parked.Has(workflow) && _store.Find(workflow)?.Follower is DerivedRun run) _runs.RestIfSmall(run);
        }
    }

    public void OnAcked(int bucket)
    {
        if (Gets.Count > 0 || _submitWaits.Count > 0)
        {
            var awaited = Gets.InBucket(bucket);
            awaited.AddRange(_submitWaits.InBucket(bucket));
            awaited.SortOnce();
            Review(awaited);
        }

        System.Review();
    }

    public void OnDropped(int bucket)
    {
        Gets.OnDrop(bucket);
        _submitWaits.OnDrop(bucket);
    }

    /// <summary>Runs the periodic work of all components. While the disk is full, no write is acknowledged.</summary>
    public void Tend()
    {
        if (!_call.IsDiskFull) _submitWaits.Tend();
        Gets.Tend();
        _parked.Tend();
        Accounts.Tend();
        Offenders.Tend();
        Relay.Tend();
        if (!_call.IsDiskFull) System.Review();
        _lists.Tend();
        Backups.Tend();
        Methods.Tend();
    }

    private PageReply? List(PageCommand command, BucketSet served, BucketSet missing, Action<PageReply?> later) => command switch
    {
        ListSchedulesCommand schedules => ScheduleServer.List(schedules, served, missing),
        OverviewCommand overview => _lister.Count(overview, served, missing, later),
        _ => _lister.List((ListCommand)command, served, missing, later),
    };
}
