using Google.Protobuf;
using Google.Protobuf.Collections;
using Swim.V1;

namespace Swim.Client;

/// <summary>
/// Holds the state of one <c>WatchWorkflow</c> stream across reconnects: the last snapshot with all later deltas applied, and the token
/// from which to resume.
/// </summary>
internal sealed class WatchState(string workflowId, string @namespace)
{
    private Workflow? _workflow;
    private ByteString _resumeToken = ByteString.Empty;

    /// <summary>The parts received so far of an update that is split across several messages, or null.</summary>
    private WatchWorkflowResponse? _partialUpdate;

    /// <summary>Gets the ID to watch, which moves along a chain of runs that counts as one piece of work.</summary>
    public string WorkflowId => _workflow is { Chain.Followed: true } run ? run.WorkflowId : workflowId;

    /// <summary>Gets whether the workflow is known to have finished.</summary>
    public bool HasEnded => _workflow?.State.HasEnded() == true;

    /// <summary>Creates the request that resumes the stream after the last applied update.</summary>
    public WatchWorkflowRequest CreateRequest() =>
        new() { WorkflowId = WorkflowId, Namespace = @namespace, ResumeToken = _resumeToken, InParts = true };

    /// <summary>Returns the complete update if <paramref name="part"/> is its last message, or null if more messages follow.</summary>
    public WatchWorkflowResponse? Reassemble(WatchWorkflowResponse part)
    {
        if (_partialUpdate is not null)
        {
            TaskListMerger.Add(TasksOf(_partialUpdate), TasksOf(part));
            (_partialUpdate.More, _partialUpdate.ResumeToken) = (part.More, part.ResumeToken);
            part = _partialUpdate;
        }

        _partialUpdate = part.More ? part : null;
        return part.More ? null : part;
    }

    /// <summary>Discards a partial update, which is useless once its stream has been interrupted.</summary>
    public void DiscardPartialUpdate() => _partialUpdate = null;

    /// <summary>
    /// Applies an update, and returns a copy of the workflow. Returns null if the update is empty, or is a delta without an earlier
    /// snapshot.
    /// </summary>
    public Workflow? ApplyUpdate(WatchWorkflowResponse update)
    {
        if (update.Snapshot is { } snapshot) _workflow = snapshot;
        else if (update.Delta is { } delta && _workflow is { } workflow) Apply(workflow, delta);
        else return null;
        _resumeToken = update.ResumeToken;
        return _workflow.Clone();
    }

    private static RepeatedField<V1.Task> TasksOf(WatchWorkflowResponse update) => update.Snapshot?.Tasks ?? update.Delta?.Tasks ?? [];

    private static void Apply(Workflow workflow, WorkflowDelta delta)
    {
        var changedTasks = delta.Tasks.GroupBy(static task => task.Id).ToDictionary(
            static group => group.Key, static group => group.Last());
        for (var i = 0; i < workflow.Tasks.Count; i++)
            workflow.Tasks[i] = changedTasks.GetValueOrDefault(workflow.Tasks[i].Id, workflow.Tasks[i]);
        (workflow.State, workflow.OutputJson, workflow.FinishedUnixMs, workflow.Durable) =
            (delta.State, delta.OutputJson, delta.FinishedUnixMs, delta.Durable);
        workflow.Masked = delta.Masked;
        workflow.OutputError = delta.OutputError;
        workflow.Rollback = delta.Rollback;
        workflow.Activity = delta.Activity;
        workflow.DueUnixMs = delta.DueUnixMs;
        (workflow.SupersededBy, workflow.Merges, workflow.Paused) = (delta.SupersededBy, delta.Merges, delta.Paused);
    }
}
