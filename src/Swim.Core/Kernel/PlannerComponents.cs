using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;

namespace Swim.Core.Kernel;

/// <summary>
/// Creates and wires the <see cref="Planner"/> and its components, and passes ticks and changes of the member list on to them.
/// </summary>
internal sealed class PlannerComponents : IPlannerState
{
    private readonly Planner _planner;
    private readonly ExclusiveGuard _exclusive;
    private readonly MajorityVoter _voter;
    private readonly MajorityLeaseRenewer _renewals;
    private readonly WinnerChangeHandler _winnerChanges;
    private readonly ContinuationPlanner _continuations;
    private readonly MethodPlanner _methods;

    public PlannerComponents(ReplicaComponents components, Action<BucketCommand, Action<Reply>> sendCommand)
    {
        var (turn, store, writes, replicator) = (components.Turn, components.Store, components.Writes, components.Replicator);
        var (proposer, loads, role) = (components.Agreement.Proposer, replicator.ArchiveLoader, components.PlannerRole);
        Waiting = new ReadyTaskPipeline(turn, store);
        var (timers, offers, credits) = (Waiting.Timers, Waiting.Offers, Waiting.Credits);
        var replans = new ReplanQueue(timers, turn.Settings.SleepMax);
        Holds = new HeldDecisions(turn, store, components.Agreement.Checker, timers);
        var outcomes = new TaskOutcomeWriter(turn, store, writes, Holds);
        var decisions = new DecisionCoordinator(turn, store, writes, proposer, offers);

        // Claims and their guards.
        var term = new TermGuard(turn, writes, proposer, credits);
        Claims = new ClaimTracker(turn, store, writes, offers, timers, term);
        Majority = new MajorityClaimCoordinator(turn, store, replicator.Acks, credits, Claims);
        _voter = new MajorityVoter(turn, store, replicator.Clock);
        _renewals = new MajorityLeaseRenewer(turn, writes, Claims, Majority.IsAwaitingDurability);
        _exclusive = new ExclusiveGuard(turn, writes, Holds, Waiting);
        var guards = new ClaimGuards(new Unguarded(turn, writes, credits), _exclusive, new LeaseGuard(turn, credits, Majority), term);

        // The way from a ready task to its claim.
        var lowMemory = new LowMemoryGate(turn, store, writes.Memory, writes.AcceptedWork, Claims, timers);
        Admission = new TaskAdmission(
            turn, store, writes.Memory, lowMemory, Claims.Large, proposer, Holds, Majority, Waiting, components.MinorityWork);
        var parker = new TaskParker(turn, store, Waiting, Majority, lowMemory, Claims.Large);
        var granter = new ClaimGranter(
            turn, writes, Waiting, Claims, Admission, parker, lowMemory, guards, new ClaimWriter(turn, store, writes, Waiting, Claims),
            outcomes, decisions);

        // Control flow, keys and workflow methods.
        var flow = new ControlFlowPlanner(turn, store, writes, replans, outcomes, Holds);
        var keyCalls = new KeyCallRules(components);
        Keys = new KeyArbiter(turn, store, writes, Holds, replicator.RepairedPeers, keyCalls);
        JobKeys = new JobKeyEnforcer(store, writes, replans);
        var keyPlanner = new KeyPlanner(turn, store, writes, Keys, keyCalls, replans, advance: cells => _planner!.Advance(cells));
        _winnerChanges = new WinnerChangeHandler(turn, store, writes, Claims, Majority);
        _continuations = new ContinuationPlanner(turn, store, writes, replans, loads);
        var handovers = new HandoverCoordinator(store, writes, proposer, replans, loads);
        Courier = new MessageCourier(turn, store, writes, proposer, replans, sendCommand);
        _methods = new MethodPlanner(turn, store, writes, proposer, decisions, offers, replans, outcomes, handovers, Courier);

        // The turn's loop.
        var failures = new FailureConfirmer(turn, store, writes, Holds, Waiting, Claims, outcomes);
        var losses = new LossHandler(turn, writes, Claims, Majority, failures, outcomes, JobKeys);
        var tasks = new TaskPlanner(turn, Waiting, Claims, Majority, granter, parker, losses, failures, Holds, outcomes, flow, _methods);
        _planner = new Planner(
            turn, store, Waiting, Claims, lowMemory, tasks, keyPlanner, JobKeys, flow, _methods, _winnerChanges, _continuations,
            new SuccessConfirmer(writes, Holds), new FailureReporter(store, writes, replans, Holds),
            new DormantRunGate(store, loads, replans));
        var scanner = new OpenWorkflowScanner(turn, store, Waiting.Backlog, role, components.Runs);
        Worklist = new PlanningWorklist(store, _planner, Waiting, Claims, role, components.Runs, scanner);

        // Messages about attempts.
        var relocator = new ClaimRelocator(turn, store, writes, Claims, Waiting.LimitGate);
        var notes = new AttemptNotesWriter(turn, store, writes);
        var committer = new AttemptCommitter(
            turn, store, writes, Claims, Majority, outcomes, relocator, notes, flow, credits.Durations, decisions);
        Inbox = new PlannerInbox(
            turn, role, Worklist, Waiting, Claims, committer, relocator, notes, Holds, failures, Majority, _voter, _renewals);
    }

    public TaskAdmission Admission { get; }

    public ReadyTaskPipeline Waiting { get; }

    public HeldDecisions Holds { get; }

    public MajorityClaimCoordinator Majority { get; }

    public ClaimTracker Claims { get; }

    public KeyArbiter Keys { get; }

    public JobKeyEnforcer JobKeys { get; }

    public MessageCourier Courier { get; }

    public PlanningWorklist Worklist { get; }

    public PlannerInbox Inbox { get; }

    /// <inheritdoc cref="Planner.PlanWaitingTasks"/>
    public void PlanWaitingTasks(Func<WorkflowId, bool> plans) => _planner.PlanWaitingTasks(plans);

    /// <summary>Handles a change of the member list, which can change the planners of buckets and the set of voters.</summary>
    public void OnPlacementChanged()
    {
        _voter.OnPlacementChanged();
        Holds.OnPlacementChanged();
        Claims.OnPlacementChanged();
        _continuations.OnPlacementChanged();
    }

    /// <summary>Checks claims and leases for timeouts, and returns the workflows to plan again.</summary>
    public SortedSet<WorkflowId> OnTick(Func<WorkflowId, bool> plans)
    {
        var touched = Claims.OnTick();
        touched.UnionWith(Majority.OnTick(plans));
        touched.UnionWith(_winnerChanges.Undecided);
        _renewals.OnTick(plans);
        _voter.OnTick();
        _exclusive.OnTick();
        _methods.OnTick();
        return touched;
    }
}
