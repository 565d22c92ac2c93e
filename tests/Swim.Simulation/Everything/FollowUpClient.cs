using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Outside;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>Submits continuations, jobs with a failure handler, jobs that snooze, and jobs that it brings forward.</summary>
internal sealed class FollowUpClient(Simulator cluster, Transcript transcript, TimeSpan from, TimeSpan until)
{
    private const int EachKind = 3;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(cluster, "follow-ups");
    private readonly FollowUpsChecker _checker = new(transcript);
    private int _requests;

    /// <summary>Failure handlers run on workers, so they are left out where there are none.</summary>
    public FollowUpsChecker StartChains(bool hasWorkers)
    {
        for (var chain = 0; chain < EachKind; chain++)
        {
            var name = $"chain {chain}";
            _caller.After(_caller.Prng.Between(from, until), () => StartChain(name, hasWorkers));
        }

        return _checker;
    }

    public void StartMoves(bool hasWorkers)
    {
        for (var job = 0; job < EachKind; job++)
        {
            var name = $"moved {job}";
            _caller.After(_caller.Prng.Between(from, until), () => StartMove(name));
            if (hasWorkers) _caller.After(_caller.Prng.Between(from, until), () => Submit(Documents.Snoozing($"{name} snoozes"), null));
        }
    }

    private void StartChain(string name, bool hasWorkers)
    {
        var prng = _caller.Prng;
        var fails = prng.Chance(500);
        var document = fails ? Documents.Failing(name) : Documents.Delayed(name, prng.Between(Second, 12 * Second));
        var terms = hasWorkers ? new SubmissionOptions { FailureHandler = SimPool.FailureHandler, Headers = FollowUpsChecker.Headers } : null;
        var parent =
            Submit(document, terms, id => _caller.After(prng.Between(TimeSpan.Zero, 10 * Second), () => Continue(id, name, fails)));
        if (hasWorkers) _checker.Watched.Add(parent);
    }

    private void Continue(WorkflowId parent, string name, bool parentFails)
    {
        var evenIfFailed = _caller.Prng.Chance(500);
        var document = Documents.Job($"{name} continued") with { Effects = evenIfFailed || !parentFails ? 1 : 0 };
        var id = Submit(
            document, new SubmissionOptions { After = parent, EvenIfFailed = evenIfFailed }, id => CancelIfStranded(id, parent, evenIfFailed));
        if (!evenIfFailed) _checker.Continuations.Add((id, parent));
    }

    // A person ends what waits for a parent that has failed, or that went with a disk.
    private void CancelIfStranded(WorkflowId id, WorkflowId parent, bool evenIfFailed) => _caller.Repeat(3 * Second, () =>
    {
        var job = transcript.Find(parent)!;
        var isLost = job.MissingSince is not null && cluster.Evidence.LostAllCopies(parent, job.Copies);
        var hasFailed = !evenIfFailed && job.View?.State is WorkflowState.Failed or WorkflowState.Partial;
        if (cluster.IsHealed && (isLost || hasFailed)) _caller.Ask(new CancelCommand(Caller.Namespace, id));
        return IsOpen(id);
    });

    // The job would outlast the run. A move that is on two disks is repeated only if a lost disk or a wrong clock may have undone it.
    private void StartMove(string name) => Submit(Documents.Delayed(name, TimeSpan.FromDays(2)), null, id =>
    {
        var isMoved = false;
        _caller.Repeat(4 * Second, () =>
        {
            var atMs = cluster.TrueMs + _caller.Prng.Next(3_000);
            var move = new RescheduleCommand(Caller.Namespace, id, atMs) { RequestId = $"move {_requests++}" };
            if (!isMoved || (cluster.IsHealed && MayBeUndone(id)))
                _caller.Ask(move, reply => isMoved |= reply is Operated { Count: > 0, Acked: >= AckLevel.K });
            // An end that only one disk has seen may be lost with the move.
            return IsOpen(id) || (!isMoved && transcript.Find(id) is { CollectedSince: null });
        });
    });

    private bool MayBeUndone(WorkflowId id) =>
        cluster.Evidence.LostWrites(id) || cluster.Evidence.ClockErrorMsOf(id) > Operators.LargeStepMs;

    private bool IsOpen(WorkflowId id) => transcript.Find(id) is { HasEnded: false, CollectedSince: null };

    // A submission that is never acknowledged may be stored all the same, and nobody would move or cancel it. So it is repeated.
    private WorkflowId Submit(ExpectedRun document, SubmissionOptions? terms, Action<WorkflowId>? then = null)
    {
        var plain = WorkflowId.FromRandom(_caller.Prng.NextUInt64(), document.Definition, []);
        var submit = new SubmitCommand(terms?.AdjustId(plain) ?? plain, Caller.Namespace, "", document.Definition, default, AckLevel.K)
        {
            Options = terms,
            Input = document.InputOf?.Invoke(plain),
        };
        var isAnswered = false;
        var isAccepted = false;
        transcript.Expect(submit.Id, document);
        Try();
        _caller.Repeat(3 * Second, Try);
        return submit.Id;

        bool Try()
        {
            if (!isAnswered) _caller.Ask(submit, OnReply);
            return !isAnswered;
        }

        // An earlier try may still be accepted after a later one was refused.
        void OnReply(Reply reply)
        {
            if (isAccepted || reply is Refused { Reason: not RefusalReason.NotFound }) return;
            isAnswered = true;
            isAccepted = reply is Submitted;
            if (isAccepted) then?.Invoke(submit.Id);
        }
    }
}
