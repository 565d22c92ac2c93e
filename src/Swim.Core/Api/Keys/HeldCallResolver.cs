using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Applies the rule of a reusable key to a held job, which a node without a majority has only stored. <c>KeyArbiter</c> calls it after a
/// quorum check, so the job is treated like a call that reaches the majority late. See docs/internals/jobs.md.
/// </summary>
internal sealed class HeldCallResolver(
    CellStore store, RunWriter writes, JobKeyEnforcer keyRules, KeyHistory history, ArchiveLoader loads, HeldDecisions holds)
{
    private readonly LateReplacementPolicy _lateReplacements = new(store, history);

    // As for a new call, a damaged history file must not block the key.
    private readonly HashSet<WorkflowId> _withoutHistory = [];

    /// <summary>Supersedes the job if its rule says so. Returns false if the key's records must first be read from the disk.</summary>
    public bool TryResolve(WorkflowCells job)
    {
        // The job has started if the majority has received the same call, for example from an outbox.
        if (job.Phase != WorkflowPhase.Active || job.HasStarted) return true;
        if (job.Submission!.Options!.Policy == KeyPolicy.Replace) return TryResolveReplacement(job);
        if (job.OthersWithKey().FindLast(other => IsSkippedFor(job, other)) is { } holder) keyRules.Supersede(job, holder);
        return true;
    }

    // A later job that hasn't started doesn't count. Two planners could otherwise supersede each of the jobs in favor of the other.
    private static bool IsSkippedFor(WorkflowCells job, WorkflowCells other) =>
        other is { Phase: WorkflowPhase.Active, RivalHolder: null } && other.Definition!.Name == job.Definition!.Name
        && (other.HasStarted ? job.Submission!.Options!.SkipsWhileOpen : other.Call < job.Call);

    /// <summary>Returns the call that has stored a complete job with options, without its plan.</summary>
    public static SubmitCommand CallOf(WorkflowCells job)
    {
        var submission = job.Submission!;
        return new SubmitCommand(
            job.Id, submission.Namespace, submission.Key, job.BytesOf(submission.Definition)!.Value, job.Input!.Value, submission.Ack)
        {
            By = job.Submitter,
            Trace = DispatchBuilder.TraceOf(job),
            Options = submission.Options! with { IsKeyGuarded = false },
        };
    }

    private bool TryResolveReplacement(WorkflowCells job)
    {
        if (!job.IsComplete) return false;
        var call = CallOf(job);
        if (!_withoutHistory.Remove(job.Id) && history.PlacesFor(call).Any(loads.MustLoad))
        {
            loads.TryLoad(history.PlacesFor(call), 0, isRead => OnLoaded(call.Id, isRead));
            return false;
        }

        // A newer job that is still waiting supersedes this one by the ordinary rule.
        if (_lateReplacements.FindNewerJob(call) is not { Stage: not JobStage.Waiting } newer) return true;
        if (newer.Stage == JobStage.Withdrawn || history.WasReplacedLater(job))
        {
            writes.WriteStop(job, StopCause.Superseded, newer.Id);
        }
        else if (newer.Id.Content != job.Id.Content)
        {
            // The newer job may have run before this call's transaction was committed.
            var copy = _lateReplacements.WithArgumentsOf(newer.Id, call);
            writes.WriteDefinition(copy);
            writes.WriteStop(job, StopCause.Superseded, copy.Id);
        }

        return true;
    }

    private void OnLoaded(WorkflowId job, bool isRead)
    {
        if (holds.Find(job, HeldDecisions.WholeWorkflow, DecisionKind.Key) is not { } decision) return;
        if (!isRead) _withoutHistory.Add(job);
        holds.Wake(decision);
    }
}
