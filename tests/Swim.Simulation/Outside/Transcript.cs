using System.Text.Json.Nodes;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Outside;

/// <summary>What clients submitted and were shown, and what handlers did.</summary>
internal sealed class Transcript(Simulator cluster) : IObserver
{
    private readonly SortedDictionary<WorkflowId, Job> _jobs = [];
    private readonly Dictionary<WorkflowId, ExpectedRun> _documents = [];
    private readonly Dictionary<WorkflowId, TimeSpan> _firstSent = [];

    /// <summary>The latest job of each ID.</summary>
    public IEnumerable<Job> Jobs => _jobs.Values;

    /// <summary>The jobs whose keys have been used again.</summary>
    public List<Job> Replaced { get; } = [];

    public List<HandlerCall> Calls { get; } = [];

    public List<FailureReport> Reports { get; } = [];

    /// <summary>How far apart two clocks may have been, with the small skew that every node has.</summary>
    public TimeSpan Skew => cluster.Skew + TimeSpan.FromMilliseconds(200);

    public void Expect(WorkflowId id, ExpectedRun document) => _documents[id] = document;

    /// <summary>The IDs of all planned submissions, including those that were never acknowledged.</summary>
    public IEnumerable<WorkflowId> ExpectedIds => _documents.Keys;

    public ExpectedRun DocumentOf(Job job) => _documents[job.Id];

    public Job? Find(WorkflowId id) => _jobs.GetValueOrDefault(id);

    /// <summary>True if another document was sent under the same key.</summary>
    public bool HasRival(Job job) => _firstSent.Keys.Any(other => other.Place == job.Id.Place && other != job.Id);

    public void OnCommandSent(Command command)
    {
        if (command is SubmitCommand submit) _firstSent.TryAdd(submit.Id, cluster.Elapsed);
    }

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
        // Entities have their own checkers.
        if (command is SubmitCommand { Id: var id } && !_documents.ContainsKey(id)) return;
        if (command is SubmitCommand { Options.IsReusable: true } && reply is Submitted keyed) ExpectLateCall(keyed.Id);
        if (command is SubmitCommand submit && reply is Submitted submitted) OnSubmitted(submit, submitted, sentAt);
        if (command is GetCommand get && Find(get.Id) is { } job && sentAt >= job.ReadAt) OnRead(job, sentAt, reply);
    }

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) =>
        OnEnded(task.Attempt, outcome.Kind, task.IdempotencyKey, task.Arguments);

    public void OnFinished(SimAttempt attempt)
    {
        var given = attempt.Assignment.Dispatch;
        if (given.ForWorker!.Decide is not null) return;
        if (given.Tool == SimPool.FailureHandler && SimPool.FailedIdIn(JsonNode.Parse(given.Arguments.Span)!) is { } failed)
            Reports.Add(new FailureReport(failed, given.ForWorker!.Headers));
        OnEnded(attempt.Id, attempt.Result!.Kind, given.Call?.IdempotencyKey ?? attempt.Id.IdempotencyKey, given.Arguments);
    }

    // The job of a late Replace call has the place of that call, and the content of a newer one.
    private void ExpectLateCall(WorkflowId job)
    {
        if (_firstSent.ContainsKey(job)) return;
        var call = _firstSent.Keys.First(sent => sent.Place == job.Place);
        _firstSent[job] = _firstSent[call];
        _documents[job] = _documents.First(sent => sent.Key.Content == job.Content).Value;
    }

    private void OnSubmitted(SubmitCommand submit, Submitted submitted, TimeSpan askedAt)
    {
        var job = Find(submitted.Id);

        // Only a plain key is reported as existing. Any other repeated call gets its original answer.
        var isPlain = submit.Key.Length > 0 && submit.Options?.IsReusable != true;
        var writes = cluster.Evidence.Writes.SubmissionsOf(submitted.Id).Where(write => write.At >= askedAt);
        // A slow call can be sent before a client sees the deletion, and be stored after the key has become free.
        var isNewUse = !submitted.Existing && job is { HasEnded: true }
            && (askedAt > job.CollectedSince ? isPlain || writes.Any() : isPlain && writes.Any(write => write.At > job.CollectedSince));
        if (isNewUse) Replaced.Add(job!);
        if (job is not null && !isNewUse) return;

        // After a kept failure has released its key, the same submission gets another ID.
        var hasOtherId = isPlain && submitted.Id != submit.Id;
        if (hasOtherId) _documents[submitted.Id] = _documents[submit.Id];

        // An earlier call whose reply was lost may have begun the new use on another node.
        var sent = isNewUse || hasOtherId
            ? cluster.Evidence.Writes.SubmissionsOf(submitted.Id).Select(static write => write.At)
                .Where(at => job is null || at > job.CollectedSince).Append(askedAt).Min()
            : _firstSent[submitted.Id];
        _jobs[submitted.Id] =
            new Job(submitted.Id, sent) { Acked = submitted.Acked, Copies = CopiesOf(submitted.Acked), ReadAt = cluster.Elapsed };
    }

    private int CopiesOf(AckLevel acked) =>
        acked >= AckLevel.K && cluster.Replicas > 1 && cluster.Service.Count(static node => node is { HasLeft: false, IsAbsent: false }) > 1
            ? 2
            : 1;

    private void OnRead(Job job, TimeSpan askedAt, Reply reply)
    {
        if (reply is Shown { View: var view })
        {
            job.View = view;
            job.MissingSince = null;
            job.CollectedSince = null;
            job.ReadAt = askedAt;
        }
        else if (reply is Refused { Code: "HISTORY_UNREADABLE" } && job.MissingSince is not null)
        {
            // That node still has it, whatever a node of another cluster has said.
            job.MissingSince = cluster.Elapsed;
        }
        else if (reply is Refused { Reason: RefusalReason.NotFound, Code: var code })
        {
            job.MissingSince ??= cluster.Elapsed;
            if (code == WorkflowFinder.Collected) job.CollectedSince ??= cluster.Elapsed;
            job.ReadAt = askedAt;
        }
    }

    private void OnEnded(AttemptId attempt, AttemptOutcomeKind kind, ulong key, ReadOnlyMemory<byte> arguments)
    {
        if (kind != AttemptOutcomeKind.Succeeded || JsonNode.Parse(arguments.Span)!["value"] is not JsonObject value) return;
        if (value.ContainsKey("run")) Calls.Add(new HandlerCall(attempt, cluster.Elapsed, cluster.TrueMs, key, value));
    }
}
