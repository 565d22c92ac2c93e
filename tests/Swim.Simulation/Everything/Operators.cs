using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Flows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Outside;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>
/// People who act on workflows during the faults. Afterwards they resume what they paused, and do what the nodes ask for.
/// </summary>
internal sealed class Operators(Recipe recipe, Workload work, Transcript transcript)
{
    /// <summary>After a smaller step of the clocks, people wait instead of restamping.</summary>
    public const long LargeStepMs = 10_000;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // A node that could not be restamped gets this time to mend its files.
    private static readonly TimeSpan RestampPause = TimeSpan.FromSeconds(45);

    private readonly Caller _caller = new(work.Cluster, "operators");
    private readonly HashSet<NodeId> _heardToLeave = [];
    private bool _wasSetBack;
    private bool _hasUnreadable;
    private TimeSpan _nextRestamp;
    private int _requests;

    /// <summary>What has to hold before they mend a data directory, since that would hide how the node does without them.</summary>
    public IChecker? BeforeMending { get; set; }

    private Simulator Cluster => work.Cluster;

    public void Start()
    {
        foreach (var submission in work.Submissions.DistinctBy(static one => one.Id)) Start(submission);
        Cluster.Notices.OnNotice += (_, notice) => OnNotice(notice);
        _caller.Repeat(LookPeriod, Look);
    }

    private void Start(Submission submission)
    {
        if (submission.Expected.Flow is not null) new FlowClients(work, submission).Start();
        if (submission.Expected.Read.Name == "saga" && recipe.Has(Feature.Retry)) new SagaOperators(work, submission).Start();
        var id = submission.Id;
        Plan(submission, Feature.Cancel, 4, new CancelCommand(Caller.Namespace, id));
        Plan(submission, Feature.Pause, 3, new PauseCommand(Caller.Namespace, id, IsPaused: true) { RequestId = "pause" });
        Plan(submission, Feature.Retry, 15, new RetryCommand(Caller.Namespace, id) { RequestId = "retry", Reason = FlowClients.AllFailed });
        Plan(submission, Feature.Delete, 15, new DeleteCommand(Caller.Namespace, id));
    }

    private void Plan(Submission submission, Feature act, int withinSeconds, Command command)
    {
        var caller = new Caller(Cluster, $"{act} of {submission.Id}");
        if (!recipe.Has(act) || !caller.Prng.Chance(act == Feature.Retry ? 700 : 250)) return;
        caller.After(submission.At + caller.Prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(withinSeconds)), () =>
        {
            if (Cluster.IsHealed) return;
            foreach (var same in work.Submissions.Where(other => other.Id == submission.Id)) same.CancelAsked |= act == Feature.Cancel;

            caller.Ask(command);
        });
    }

    private void OnNotice(Notice notice)
    {
        _wasSetBack |= notice is ClockWasSetBack { ByMs: > LargeStepMs };
        _hasUnreadable |= notice is HistoryUnreadable && recipe.IsLone;
        if (notice is MemberLeft left) _heardToLeave.Add(left.Id);
    }

    private bool Look()
    {
        if (!Cluster.IsHealed) return true;
        foreach (var job in transcript.Jobs.Where(IsPausedOnRequest))
            _caller.Ask(new PauseCommand(Caller.Namespace, job.Id, IsPaused: false) { RequestId = $"resume-{_requests++}" });
        foreach (var id in work.Submissions.Select(static one => one.Id).Union(transcript.ExpectedIds).Where(IsPausedUnwatched))
            _caller.Ask(new PauseCommand(Caller.Namespace, id, IsPaused: false) { RequestId = $"resume-{_requests++}" });
        // A breaker lets a task that always fails wait for minutes between its attempts.
        foreach (var job in transcript.Jobs.Where(static job => job is { View.Name: "bad-input", HasEnded: false, MissingSince: null }))
        {
            if (Cluster.Elapsed - Cluster.HealedAt > Patience) _caller.Ask(new CancelCommand(Caller.Namespace, job.Id));
        }

        foreach (var node in Cluster.Nodes.Where(HasLeftUnheard)) _caller.Ask(new RemoveMemberCommand(node.Id, Force: true));

        // A node that was found off, and has nobody left to ask, is restarted.
        foreach (var node in Cluster.UpNodes.Where(IsOffAlone).ToList()) Cluster.Inflict(new DeployFault(node.Index, TimeSpan.Zero));

        if (BeforeMending?.FindViolation(Cluster) is not null) return true;
        if (_hasUnreadable) DropUnreadable();
        else if (_wasSetBack || Cluster.UpNodes.Any(static node => node.Replica!.TimestampsAheadMs > LargeStepMs)) Restamp();
        return true;
    }

    private bool IsPausedOnRequest(Job job) =>
        job is { View.Facts.IsPaused: true, MissingSince: null } && Cluster.Evidence.Requests.WasSent<PauseCommand>(job.Id);

    // No client follows a workflow whose submission was never answered, but a list shows it.
    private bool IsPausedUnwatched(WorkflowId id) =>
        Cluster.Elapsed - Cluster.HealedAt > Patience && !transcript.Jobs.Any(job => job.Id == id && job.View is not null)
        && Cluster.UpNodes.Any(node => node.Replica!.Find(id)?.IsPaused == true);

    // Its farewell was lost, so the others list it as dead.
    private bool HasLeftUnheard(SimNode node) =>
        Cluster.Elapsed - Cluster.HealedAt > Patience && node is { HasLeft: true, HasVanished: false } && !_heardToLeave.Contains(node.Id);

    private bool IsOffAlone(SimNode node) =>
        Cluster.Elapsed - Cluster.HealedAt > RestampPause && node.Replica!.ClockOffByMs != 0 && !node.Replica.Placement!.LivePeers.Any();

    private void DropUnreadable()
    {
        _hasUnreadable = false;
        Cluster.Inflict(new DropUnreadableFault(0));
    }

    private void Restamp()
    {
        if (Cluster.Elapsed < _nextRestamp) return;
        _nextRestamp = Cluster.Elapsed + RestampPause;
        _wasSetBack = false;
        Cluster.Inflict(new RestampFault());
    }
}
