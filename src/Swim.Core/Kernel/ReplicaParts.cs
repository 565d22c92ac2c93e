using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Runs;
using Swim.Core.Schedules;
using Swim.Core.Sealing;

namespace Swim.Core.Kernel;

/// <summary>
/// The composition root of the state core. It creates and wires all components, and passes the events of replication on to the components
/// that plan workflows and serve commands.
/// </summary>
internal sealed class ReplicaParts : IReplicationListener, IPackUser
{
    public ReplicaParts(ReplicaSettings settings, Prng prng)
    {
        Call = new ReplicaCall(settings, prng);
        Store = new CellStore(new HybridLogicalClock(), new Commons(settings.Level, settings.MemoryBytes, settings.Sealing?.Index));
        Writes = new RunWriter(Call, Store);
        Replicator = new Replicator(Call, Store, Writes, listener: this, packUser: this);
        Duties = new Duties(Call, Store, Replicator.Readiness, Replicator.InitialSync, Replicator.Refusals, Replicator.Takeover);
        Agreement = new JournalAgreement(Call, Store, Writes, Replicator, Duties.IsComplete, Duties.Leads);
        Planner = new Planner(Call, Store, Writes, Replicator.Clock, Replicator.Acks, Replicator.Loads, Agreement.Proposer);
        Due = new DuePlans(Store, Planner, Duties, Runs, new OpenRuns(Call, Store, Planner, Duties, Runs));
        Inbox = new PlannerInbox(Call, Planner, Duties, Due);
        Displaced = new DisplacedEnds(Call, Store, Writes, MayWrite);
        Replaced = new ReplacedMembers(Call, Store, Writes);
        Commands = new CommandParts(this);
        History = new HistoryKeeper(Call, Store, Replicator, Writes.Memory, new SealingRules(Call, Runs, Replicator.Acks, Due));
        Inputs = new ReplicaInputs(this);
        Store.Commons.Offenders.UnionWith(settings.Offenders);
        Store.Opened = OnOpened;
        Store.Merging = Displaced.BeforeMerge;
    }

    public ReplicaCall Call { get; }

    public CellStore Store { get; }

    public RunWriter Writes { get; }

    public RunTable Runs { get; } = new();

    public Replicator Replicator { get; }

    public Duties Duties { get; }

    public JournalAgreement Agreement { get; }

    public Planner Planner { get; }

    public DuePlans Due { get; }

    public PlannerInbox Inbox { get; }

    public DisplacedEnds Displaced { get; }

    public ReplacedMembers Replaced { get; }

    public CommandParts Commands { get; }

    public HistoryKeeper History { get; }

    public ReplicaInputs Inputs { get; }

    /// <summary>
    /// Returns a test for the workflows that must stay in memory, because an attempt, a pending write or a waiting command needs them.
    /// </summary>
    public Predicate<WorkflowId> FindInUse()
    {
        var watched = Planner.Claims.Workflows.Concat(Displaced.Workflows).ToHashSet();
        return id => watched.Contains(id) || Commands.Awaits(id);
    }

    public void Deliver(NodeId from, PeerMessage message) => Inputs.Take(from, message);

    public void OnAcked(int bucket)
    {
        Planner.Majority.OnAcked(bucket);
        Agreement.OnAcked(bucket);
        Commands.OnAcked(bucket);
    }

    public void OnReady() => Commands.Server.OnReady();

    public void OnDropped(int bucket) => Commands.OnDropped(bucket);

    public void OnCopied(NodeId peer, ulong ring) => Agreement.OnCopied(peer, ring);

    public void OnDutiesChanged()
    {
        Agreement.Proposer.OnDutiesChanged();
        Due.AddAll();
        LookAgain();
    }

    public void OnSynced(IEnumerable<int> buckets)
    {
        foreach (var bucket in buckets) Due.AddBucket(bucket);
        LookAgain();
    }

    private void LookAgain()
    {
        Displaced.LookAgain();
        Commands.Schedules.LookAgain();
    }

    private bool MayWrite(WorkflowId workflow) => Duties.Commits(workflow) && !Replicator.Cap.IsBarred(Buckets.BucketOf(workflow.Place));

    private void OnOpened(WorkflowCells cells)
    {
        if (ScheduleClock.Has(cells.Id)) Commands.Schedules.Note(cells.Id);
        else Runs.Add(cells);
    }
}
