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

/// <summary>Makes the parts that pass commands on and those that serve them, and gives each its inputs.</summary>
internal sealed class CommandParts
{
    private readonly ReplicaCall _call;
    private readonly CellStore _store;
    private readonly RunTable _runs;
    private readonly CommandRelay _relay;
    private readonly CommandServer _server;
    private readonly SubmitWaits _writesAwaited;
    private readonly HistoryLister _lister;
    private readonly ListHandler _lists;
    private bool _isServingOwn;

    public CommandParts(ReplicaParts parts)
    {
        var (call, store, writes, replicator) = (parts.Call, parts.Store, parts.Writes, parts.Replicator);
        (_call, _store, _runs) = (call, store, parts.Runs);
        _relay = new CommandRelay(call, store, new Absence(call, replicator.Copied));
        _writesAwaited = new SubmitWaits(call, store, replicator.Acks);
        Offenders = new Offenders(call, store, writes);
        Finder = new WorkflowFinder(call, store);
        Gets = new GetWaits(call, store, replicator.Acks, Finder);
        Explainer = new Explainer(call, store, writes.Memory, parts.Planner, parts.Duties, parts.Agreement);
        Methods = new MethodWatch(call, store, parts.Runs, parts.Agreement);
        var firm = new FirmChanges(call, writes, parts.Duties, parts.Agreement);
        var keyHistory = new KeyHistory(call, store, writes);
        Changes = new WorkflowChanges(call, writes, Finder, _writesAwaited, parts.Due, parts.Duties, firm, keyHistory);
        Keys = new KeyCalls(
            call, store, writes, parts.Planner.Keys, parts.Duties, _writesAwaited, replicator.Cap, keyHistory, replicator.Readiness.Clock);
        Accounts = new NamespaceAccounts(call, store);
        System = new SystemHandler(call, store, writes, replicator.Acks, replicator.Copied);
        Schedules = new ScheduleClock(call, store, writes, parts.Duties, parts.Planner.Waiting.Offers, _relay.AskForPart);
        ScheduleServer = new ScheduleServer(call, store, writes, Schedules, _writesAwaited, _relay);
        Backups = new BackupServer(call, store, replicator);
        var history = new SealedCommands(call, replicator.Loads, keyHistory);
        Submissions = new Submissions(call, store, writes, Finder, _writesAwaited, _relay)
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
        _server = new CommandServer(call, store, replicator.Readiness, replicator.InitialSync, Offenders, history, Serve);
    }

    public Offenders Offenders { get; }

    public WorkflowFinder Finder { get; }

    public RunScans Scans { get; }

    public Submissions Submissions { get; }

    public GetWaits Gets { get; }

    public Explainer Explainer { get; }

    public MethodWatch Methods { get; }

    public WorkflowChanges Changes { get; }

    public KeyCalls Keys { get; }

    public NamespaceAccounts Accounts { get; }

    public SystemHandler System { get; }

    public ScheduleClock Schedules { get; }

    public ScheduleServer ScheduleServer { get; }

    public BackupServer Backups { get; }

    /// <summary>A command from this node's own API.</summary>
    public void OnCommand(long commandId, Command command)
    {
        if (command is PageCommand page) _lists.OnCommand(commandId, page);
        else _relay.Ask((BucketCommand)command, Answer, isOfApi: true);

        void Answer(Reply reply) => _call.Outbox.Add(new Answer(commandId, reply) { ServedHere = _isServingOwn ? command : null });
    }

    /// <summary>Serves what this node's API has asked of this node, and takes the replies. False where there was nothing.</summary>
    public bool ServeOwn()
    {
        if (_call.Own.Count == 0) return false;
        _isServingOwn = true;
        while (_call.Own.TryDequeue(out var message))
        {
            if (message is ForwardAnswer answer) _relay.OnAnswer(_call.Self, answer);
            else if (message is Forward { Command: BucketCommand command, Request: var request })
                _server.OnForward(new Origin(_call.Self, request) { IsOwn = true }, command);
        }

        _isServingOwn = false;
        return true;
    }

    /// <summary>Takes a message about commands, and passes over any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case Forward { Command: BucketCommand command } forward:
                _server.OnForward(new Origin(from, forward.Request), command);
                break;
            case Forward { Command: PageCommand command } forward:
                _lists.OnForward(new Origin(from, forward.Request), command);
                break;
            case ForwardAnswer { Reply: PageReply page } answer:
                _lists.OnAnswer(from, answer.Request, page);
                break;
            case ForwardAnswer answer:
                _relay.OnAnswer(from, answer);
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

    /// <summary>True while a command waits for the workflow.</summary>
    public bool Awaits(WorkflowId workflow) => Gets.Has(workflow) || _writesAwaited.Has(workflow);

    public void OnReady() => _server.OnReady();

    /// <summary>Workflows changed, or spread further: answers whoever waited for that.</summary>
    public void Review(IEnumerable<WorkflowId> changed)
    {
        foreach (var workflow in changed)
        {
            Gets.Review(workflow);
            _writesAwaited.Review(workflow);
            if (!Gets.Has(workflow) && _store.Find(workflow)?.Follower is DerivedRun run) _runs.RestIfSmall(run);
        }
    }

    public void OnAcked(int bucket)
    {
        if (Gets.Count > 0 || _writesAwaited.Count > 0)
        {
            var awaited = Gets.InBucket(bucket);
            awaited.AddRange(_writesAwaited.InBucket(bucket));
            awaited.SortOnce();
            Review(awaited);
        }

        System.Review();
    }

    public void OnDropped(int bucket)
    {
        Gets.OnDrop(bucket);
        _writesAwaited.OnDrop(bucket);
    }

    /// <summary>Time has passed. While the disk is full, no write is confirmed.</summary>
    public void Tend()
    {
        if (!_call.IsDiskFull) _writesAwaited.Tend();
        Gets.Tend();
        Accounts.Tend();
        Offenders.Tend();
        _relay.Tend();
        if (!_call.IsDiskFull) System.Review();
        _lists.Tend();
        Backups.Tend();
        Methods.Tend();
    }

    private Reply? Serve(Origin asker, BucketCommand command) => Calls.Serve(this, asker, command);

    private PageReply? List(PageCommand command, BucketSet served, BucketSet missing, Action<PageReply?> later) => command switch
    {
        ListSchedulesCommand schedules => ScheduleServer.List(schedules, served, missing),
        OverviewCommand overview => _lister.Count(overview, served, missing, later),
        _ => _lister.List((ListCommand)command, served, missing, later),
    };
}
