using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Workloads;

/// <summary>How much a <see cref="Workload"/> asks for.</summary>
/// <param name="Submissions">How many.</param>
/// <param name="From">When the first may come.</param>
/// <param name="Until">When the last may come.</param>
/// <param name="TasksMax">The most tasks of one.</param>
internal sealed record WorkloadPlan(int Submissions, TimeSpan From, TimeSpan Until, int TasksMax = 12)
{
    /// <summary>The longest wait of a task.</summary>
    public int DelayMsMax { get; init; } = 700;

    /// <summary>The numbers of the submissions that are made, in the order of drawing; null: all.</summary>
    public IReadOnlyList<int>? Kept { get; init; }

    /// <summary>Unless zero, all runs are placed in so many buckets, the first ones, and each is submitted by one client.</summary>
    public int Buckets { get; init; }

    /// <summary>True: what tasks give depends on who runs them (<see cref="TellingGenerator"/>).</summary>
    public bool TellsWhoRan { get; init; }

    /// <summary>Unless zero, somebody else asks so much later for each submission once more, anywhere, and does not wait for an answer.</summary>
    public TimeSpan AgainAfter { get; init; }

    /// <summary>Unless zero, whoever was acked asks for the run a hundred times, so far apart, each time another node. Default: some ask once.</summary>
    public TimeSpan ReadsEvery { get; init; }

    /// <summary>How many of a thousand submissions pick an earlier one, and use its key if it has one.</summary>
    public int RepeatsPerMille { get; init; } = 150;

    /// <summary>How many of a thousand submissions with an earlier one's key have another document.</summary>
    public int RivalsPerMille { get; init; } = 500;

    /// <summary>How soon a rival follows the submission whose key it uses.</summary>
    public TimeSpan RivalWithin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How many of a thousand tasks may run at most once; default none.</summary>
    public int AtMostOncePerMille { get; init; }

    /// <summary>True: every run is cancelled, by clients that ask until they are answered. Default: a few, by clients that ask once.</summary>
    public bool CancelsAll { get; init; }

    /// <summary>How many of a thousand documents ask for the consistency of a majority; default none.</summary>
    public int MajorityPerMille { get; init; }

    /// <summary>How many of a thousand documents need the next level of the workflow language; default none.</summary>
    public int NextLevelPerMille { get; init; }

    /// <summary>True: workers run the tasks. Default: the nodes do.</summary>
    public bool UsesWorkers { get; init; }

    /// <summary>Changes each document that was drawn, or puts another in its place. Default: none.</summary>
    public Func<ExpectedRun, Prng, ExpectedRun>? Rewrite { get; init; }
}

/// <summary>
/// The clients: they submit generated workflows to random nodes, try again elsewhere when they are not answered, ask for some to be
/// cancelled, read some, and write down what they were told.
/// </summary>
internal sealed class Workload
{
    private const string Namespace = "default";
    private const int TriesMax = 40;
    private const int ReadsMax = 100;
    private static readonly TimeSpan ForgottenWithin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    private readonly Simulator _cluster;
    private readonly Prng _prng;
    private readonly WorkloadPlan _plan;
    private readonly Prng _consistency;
    private readonly Prng _language;
    private readonly List<Submission> _submissions = [];
    private readonly SortedDictionary<WorkflowId, ExpectedRun> _expected = [];
    private readonly List<(Submission Of, WorkflowView View)> _seen = [];
    private readonly Acquaintances _acquaintances = new();

    /// <summary>Draws what to ask and puts it into the cluster's time.</summary>
    public Workload(Simulator cluster, WorkloadPlan plan)
    {
        (_cluster, _prng, _plan) = (cluster, cluster.Draw("workload"), plan);
        _consistency = cluster.Draw("consistency");
        _language = cluster.Draw("language");
        cluster.Watchers.Add(_acquaintances);
        cluster.CollectEvidence();
        Func<int, bool, ExpectedRun> generate = plan.TellsWhoRan ? new TellingGenerator(_prng, plan.DelayMsMax).Draw : new WorkflowGenerator(_prng, plan.DelayMsMax, plan.AtMostOncePerMille).Draw;
        for (var i = 0; i < plan.Submissions; i++)
        {
            var submission = Draw(generate, plan.TasksMax);
            _submissions.Add(submission);
            // A rival comes while the other may still be on its way: with luck on the other side of a split.
            submission.At = submission.At == default
                ? _prng.Between(plan.From, plan.Until)
                : _prng.Between(submission.At, submission.At + plan.RivalWithin);
        }

        if (plan.Kept is { } kept) _submissions = [.. kept.Where(number => number < _submissions.Count).Select(number => _submissions[number])];
        foreach (var submission in _submissions)
        {
            _expected[submission.Id] = submission.Expected;
            After(submission.At, () => Submit(submission));
            if (plan.AgainAfter > TimeSpan.Zero) After(submission.At + plan.AgainAfter, () => SubmitAgain(submission));
        }
    }

    /// <summary>All wishes, in the order in which they were drawn.</summary>
    public IReadOnlyList<Submission> Submissions => _submissions;

    /// <summary>Those that were acked and must be there: all but those that were rightly deleted or lost all copies.</summary>
    public IEnumerable<Submission> Acked =>
        _submissions.Where(one => one.Acked is not null && !_cluster.Evidence.Deletions.WasDeleted(one.Id) && !IsLost(one));

    /// <summary>
    /// True when two machines have the submission, or that which answers has never met another member; one that lost its disk so lately that others may not
    /// know it yet counts.
    /// </summary>
    internal bool HaveTwo(WorkflowId run, int answering) =>
        Holders.HaveTwo(_cluster, run, lostSince: _cluster.Elapsed - ForgottenWithin, node => IsMemberFor(answering, node));

    // One that has crashed while it left is off the ring until it says otherwise. The answer may only have been passed on.
    private bool IsMemberFor(int answering, SimNode node) => _acquaintances.Met(answering, node)
        && !_cluster.Nodes.Any(owner => owner.Replica?.Placement?.Find(node.Id)?.Meta.IsLeaving == true);

    /// <summary>How many were acked and are gone with all the disks that had them.</summary>
    public int ExcusedCount => _submissions.Count(submission => submission.Acked is not null && IsLost(submission));

    /// <summary>Everything that clients were shown, in order.</summary>
    public IReadOnlyList<(Submission Of, WorkflowView View)> Seen => _seen;

    /// <summary>True when every client has its answer or has given up.</summary>
    public bool IsSettled => _submissions.TrueForAll(submission => submission.IsSettled);

    /// <summary>The runs that clients wished for, each once, in the order of their ids.</summary>
    public IEnumerable<WorkflowId> Runs => _expected.Keys;

    /// <summary>True where two attempts of a task may end differently.</summary>
    internal bool ResultsDependOnExecutor => _plan.TellsWhoRan || _submissions.Exists(static one => !one.Expected.IsGraph);

    /// <summary>True where the cluster also runs workflows that it does not know.</summary>
    internal bool HasOtherClients { get; set; }

    /// <summary>Whom it asks.</summary>
    internal Simulator Cluster => _cluster;

    /// <summary>What the last <see cref="ReadAll"/> was not shown, in words; null when it was shown every end.</summary>
    public string? UnansweredReads { get; private set; }

    /// <summary>Who was told first that an acked run does not exist, in words; null when nobody was.</summary>
    public string? NotFound { get; private set; }

    /// <summary>The expectation of a run; null for one that nobody submitted.</summary>
    public ExpectedRun? Find(WorkflowId id) => _expected.GetValueOrDefault(id);

    /// <summary>From now on a child counts as a run, with the expectation of its parent.</summary>
    internal void Adopt(WorkflowId child, WorkflowId parent)
    {
        if (Find(parent) is { } expected) _expected[child] = expected;
    }

    /// <summary>Has the end of every acked run read at a random node.</summary>
    public void ReadAll(TimeSpan within)
    {
        var waiting = new SortedDictionary<WorkflowId, string>();
        foreach (var submission in Acked)
        {
            var up = _cluster.UpNodes.ToList();
            var node = up[submission.Prng.Next(up.Count)];
            waiting[submission.Id] = $"n{node.Index} did not answer about {submission.Id}";
            ReadEnd(submission, node, waiting);
        }

        _cluster.RunUntil(() => waiting.Count == 0, within);
        UnansweredReads = waiting.Count == 0 ? null : waiting.First().Value;
    }

    private bool IsLost(Submission submission) =>
        _cluster.Evidence.LostAllCopies(submission.Id) && _cluster.Excuses.Use(Excuse.AllCopiesLost, submission.Id);

    private void ReadEnd(Submission submission, SimNode node, SortedDictionary<WorkflowId, string> waiting) =>
        Read(submission, node, TimeSpan.Zero, reply =>
        {
            var hasExpired = reply is Refused { Reason: RefusalReason.NotFound } && _cluster.Evidence.Deletions.WasDeleted(submission.Id);
            if (hasExpired || (reply is Shown { View.State: var state } && state.IsTerminal())) waiting.Remove(submission.Id);
            else waiting[submission.Id] = $"n{node.Index} answered about {submission.Id} with {reply}";
            // A handler that ignores its token may report a success late, which is then undone.
            if (reply is Refused { Code: "BUSY" } or Shown { View.State: WorkflowState.RollingBack })
                After(TimeSpan.FromMilliseconds(300), () => ReadEndOnceServed(submission, node, waiting));
        });

    // An operator may have restarted the node meanwhile.
    private void ReadEndOnceServed(Submission submission, SimNode node, SortedDictionary<WorkflowId, string> waiting)
    {
        if (node.Serves) ReadEnd(submission, node, waiting);
        else After(TimeSpan.FromMilliseconds(300), () => ReadEndOnceServed(submission, node, waiting));
    }

    private Submission Draw(Func<int, bool, ExpectedRun> generate, int tasksMax)
    {
        var again = _plan.Buckets == 0 && _submissions.Count > 0 && _prng.Chance(_plan.RepeatsPerMille)
            ? _submissions[_prng.Next(_submissions.Count)]
            : null;
        var isRival = again is { Key.Length: > 0 } && _prng.Chance(_plan.RivalsPerMille);
        if (again is { Key.Length: > 0 } && !isRival) return new Submission { Id = again.Id, Key = again.Key, Expected = again.Expected, HasRival = again.HasRival, Prng = Chance() };
        var expected = generate(tasksMax, _consistency.Chance(_plan.MajorityPerMille));
        if (_language.Chance(_plan.NextLevelPerMille)) expected = NextLanguage.Of(expected);
        if (_plan.UsesWorkers) expected = SimPool.Of(expected);
        expected = _plan.Rewrite?.Invoke(expected, _language) ?? expected;
        if (isRival) return Rival(again!, expected);
        var key = _prng.Chance(600) && _plan.Buckets == 0 ? string.Create(CultureInfo.InvariantCulture, $"key-{_submissions.Count}") : "";
        var id = key.Length > 0 ? WorkflowId.FromKey(Namespace, key, expected.Definition, []) : WorkflowId.FromRandom(DrawPlace(), expected.Definition, []);
        return new Submission { Id = id, Key = key, Expected = expected, Prng = Chance() };
    }

    private ulong DrawPlace()
    {
        var place = _prng.NextUInt64();
        return _plan.Buckets == 0 ? place : (place >> 12) | ((ulong)_prng.Next(_plan.Buckets) << 52);
    }

    private Submission Rival(Submission holder, ExpectedRun expected)
    {
        var id = WorkflowId.FromKey(Namespace, holder.Key, expected.Definition, []);
        foreach (var other in _submissions.Where(other => other.Key == holder.Key && other.Id != id)) other.HasRival = true;
        return new Submission { Id = id, Key = holder.Key, Expected = expected, HasRival = holder.Id != id, At = holder.At, Prng = Chance() };
    }

    // Of its own, so that a client does the same whichever others are there.
    private Prng Chance() => new(_prng.NextUInt64());

    private void Submit(Submission submission)
    {
        if (submission.IsSettled) return;
        if (submission.Tries++ >= TriesMax)
        {
            submission.IsGivenUp = true;
            return;
        }

        var node = RandomNode(submission);
        var current = submission.Tries;
        After(node.Serves ? AnswerWithin : submission.Prng.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(500)), () =>
        {
            if (submission.Tries == current) Submit(submission);
        });
        if (!node.Serves) return;
        node.Ask(CommandOf(submission), reply => OnReply(submission, node.Index, reply));
    }

    private void SubmitAgain(Submission submission)
    {
        var node = RandomNode(submission);
        if (node.Serves) node.Ask(CommandOf(submission), static _ => { });
    }

    private static SubmitCommand CommandOf(Submission submission) =>
        new(submission.Id, Namespace, submission.Key, submission.Expected.Definition, default, AckLevel.K);

    private void OnReply(Submission submission, int answering, Reply reply)
    {
        if (submission.IsSettled) return;
        switch (reply)
        {
            case Submitted submitted:
                submission.Acked = submitted.Acked;
                submission.AckedBy = answering;
                submission.WasKnown = submitted.Existing;
                submission.AckedTicks = _cluster.Timeline.Ticks;
                submission.WasAckedEarly = submitted.Acked >= AckLevel.K && !HaveTwo(submission.Id, answering);
                Follow(submission);
                break;
            case Refused { Reason: RefusalReason.AlreadyExists } refused:
                submission.Refusal = refused;
                break;
            default:
                After(TimeSpan.FromMilliseconds(300), () => Submit(submission));
                break;
        }
    }

    private void Follow(Submission submission)
    {
        if (submission.Prng.Chance(_plan.CancelsAll ? 1_000 : 80)) After(submission.Prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)), () => Cancel(submission));
        if (submission.Prng.Chance(400)) After(submission.Prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(5)), () => Read(submission, RandomNode(submission), TimeSpan.FromSeconds(3), _ => { }));
        if (_plan.ReadsEvery > TimeSpan.Zero) ReadAgain(submission, ReadsMax);
    }

    private void ReadAgain(Submission submission, int times)
    {
        Read(submission, RandomNode(submission), TimeSpan.Zero, static _ => { });
        if (times > 0) After(_plan.ReadsEvery, () => ReadAgain(submission, times - 1));
    }

    private void Cancel(Submission submission)
    {
        var node = RandomNode(submission);
        if (_plan.CancelsAll && submission.CancelTries++ < TriesMax) After(TimeSpan.FromSeconds(1), () => CancelAgain(submission));
        if (!node.Serves) return;
        foreach (var same in _submissions.Where(other => other.Id == submission.Id)) same.CancelAsked = true;
        node.Ask(new CancelCommand(Namespace, submission.Id), reply => submission.IsCancelAccepted |= reply is CancelAccepted);
    }

    private void CancelAgain(Submission submission)
    {
        if (!submission.IsCancelAccepted) Cancel(submission);
    }

    private void Read(Submission submission, SimNode node, TimeSpan wait, Action<Reply> onReply)
    {
        if (!node.Serves) return;
        node.Ask(new GetCommand(Namespace, submission.Id, wait), reply =>
        {
            if (reply is Shown shown) _seen.Add((submission, shown.View));
            if (reply is Refused { Reason: RefusalReason.NotFound } && submission.Acked is not null) NotFound ??= $"n{node.Index} answered about {submission.Id}, which was acked, with {reply}";
            onReply(reply);
        });
    }

    private SimNode RandomNode(Submission submission) =>
        _cluster.Service[submission.OnlyNode ?? submission.Prng.Next(_cluster.Service.Count)];

    private void After(TimeSpan delay, Action happen) => _cluster.Post(EventKind.Client, -1, delay, happen);
}
