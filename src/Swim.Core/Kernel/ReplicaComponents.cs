using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>
/// The composition root of the state core. It creates and wires all components, and passes the events of replication on to the components
/// that plan workflows and serve commands.
/// </summary>
internal sealed class ReplicaComponents : IReplicationListener, IArchiveUser
{
    public ReplicaComponents(ReplicaSettings settings, Prng prng)
    {
        Turn = new TurnContext(settings, prng);
        Store = new CellStore(new HybridLogicalClock(), new StoreResources(settings.Level, settings.MemoryBytes, settings.Sealing?.Index));
        Writes = new RunWriter(Turn, Store);
        Replicator = new Replicator(Turn, Store, Writes, listener: this, archiveUser: this);
        Demoted = new DemotedWork(Turn, Store, Replicator.Acks);
        Minority = new MinorityMonitor(Turn, Store, Replicator.Repairer, Replicator.RepairedPeers, OnPlannerRoleChanged);
        MinorityWork = new MinorityWork(Turn, Store, Replicator.Acks);
        PlannerRole = new PlannerRole(
            Turn, Store, Replicator.Readiness, Replicator.InitialSync, Replicator.Refusals, Replicator.Takeover, Demoted, MinorityWork);
        Agreement = new JournalAgreement(Turn, Store, Writes, Replicator, PlannerRole.HasCompleteReplica, PlannerRole.LeadsBucket);
        Planner = new PlannerComponents(this, SendForMethod);
        DisplacedEnds = new DisplacedOutcomeRecorder(Turn, Store, Writes, MayWrite);
        LostInputs = new LostInputRestorer(Turn, Store, Writes, MayWrite);
        MemberRemover = new ReplacedMemberRemover(Turn, Store, Writes);
        Commands = new CommandComponents(this);
        var inspector = new IdleInspector(Turn, Store, Runs, PlannerRole, DuePlans, Planner.Waiting, Planner.Holds);
        DormantRuns = new DormancyComponents(Turn, Store, Writes, Runs, Replicator, Agreement, PlannerRole, Planner.Waiting, inspector);
        History = new HistoryMaintenance(
            Turn, Store, Replicator, Writes.Memory, new ArchivingPolicy(Turn, Store, Runs, Replicator.Acks, DuePlans, DormantRuns.Policy));
        Commands.Attention.AddDormantRuns = DormantRuns.Counter.AddTo;
        Commands.Attention.CountArchivedFailedUndos = History.FailedUndos.Read;
        Inputs = new ReplicaInputs(this);
        Store.Resources.QuarantinedRoots.UnionWith(settings.Offenders);
        Store.WorkflowOpened = OnOpened;
        Store.Merging = DisplacedEnds.BeforeMerge;
        Store.Merging += LostInputs.BeforeMerge;
        Replicator.Intake.TrySave =
            (job, tombstone) => Commands.UnconfirmedCalls.TrySave(job, tombstone) || Commands.HeldSkips.TrySave(job, tombstone);
    }

    public TurnContext Turn { get; }

    public CellStore Store { get; }

    public RunWriter Writes { get; }

    public RunTable Runs { get; } = new();

    public Replicator Replicator { get; }

    public PlannerRole PlannerRole { get; }

    public DemotedWork Demoted { get; }

    public MinorityMonitor Minority { get; }

    public MinorityWork MinorityWork { get; }

    /// <summary>Runs the quorum protocol by which owners agree on the journals of workflow methods.</summary>
    public JournalAgreement Agreement { get; }

    public PlannerComponents Planner { get; }

    /// <summary>The workflows that must be planned, because they have changed.</summary>
    public PlanningWorklist DuePlans => Planner.Worklist;

    public PlannerInbox Inbox => Planner.Inbox;

    public DisplacedOutcomeRecorder DisplacedEnds { get; }

    public LostInputRestorer LostInputs { get; }

    public ReplacedMemberRemover MemberRemover { get; }

    public CommandComponents Commands { get; }

    public HistoryMaintenance History { get; }

    public DormancyComponents DormantRuns { get; }

    public ReplicaInputs Inputs { get; }

    /// <summary>
    /// Returns a test for the workflows that must stay in memory, because an attempt, a pending write or a waiting command needs them.
    /// </summary>
    public Predicate<WorkflowId> FindInUse()
    {
        var inUse = Planner.Claims.Workflows.Concat(DisplacedEnds.Workflows).Concat(LostInputs.Workflows).ToHashSet();
        return id => inUse.Contains(id) || Commands.IsAwaited(id);
    }

    /// <summary>Delivers a message that had to wait until an archived workflow was loaded.</summary>
    public void Deliver(NodeId from, PeerMessage message) => Inputs.Route(from, message);

    public void OnAcked(int bucket)
    {
        Planner.Majority.OnAcked(bucket);
        Agreement.OnAcked(bucket);
        Commands.OnAcked(bucket);
    }

    public void OnReady() => Commands.Server.OnReady();

    public void OnBucketDropped(int bucket) => Commands.OnDropped(bucket);

    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        Agreement.OnRepairCompleted(peer, ring);
        Minority.OnRepairCompleted(peer);
    }

    public void OnPlannerRoleChanged()
    {
        Agreement.Proposer.OnPlannerRoleChanged();
        DuePlans.AddAll();
        Reevaluate();
    }

    public void OnBucketsSynced(IEnumerable<int> buckets)
    {
        foreach (var bucket in buckets) DuePlans.AddBucket(bucket);
        Reevaluate();
    }

    private void Reevaluate()
    {
        DisplacedEnds.ExpediteRetry();
        Commands.Schedules.Reevaluate();
    }

    private void SendForMethod(BucketCommand command, Action<Reply> onReply) => Commands.Relay.SendForMethod(command, onReply);

    private bool MayWrite(WorkflowId workflow) =>
        PlannerRole.MayCommit(workflow) && !Replicator.WriterCap.RejectsNewWork(Buckets.BucketOf(workflow.Place));

    private void OnOpened(WorkflowCells cells)
    {
        if (ScheduleClock.IsSchedule(cells.Id)) Commands.Schedules.OnChanged(cells.Id);
        else Runs.Add(cells);
    }
}
