using System.ComponentModel;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>Describes how the dashboard displays a state. This type isn't intended to be used from your code.</summary>
/// <param name="Word">The state's label, which ensures that color is never the only indicator.</param>
/// <param name="Tone">
/// The CSS class that sets the color: <c>good</c>, <c>bad</c>, <c>warn</c>, <c>busy</c>, <c>ask</c> or <c>calm</c>.
/// </param>
/// <param name="Icon">The name of a dashboard icon.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Look(string Word, string Tone, string Icon)
{
    internal static readonly Look Succeeded = new("Succeeded", "good", "check"), Failed = new("Failed", "bad", "cross");
    internal static readonly Look Running = new("Running", "busy", "play"), Waiting = new("Waiting", "ask", "clock");
    internal static readonly Look Cancelled = new("Cancelled", "calm", "stop"), Paused = new("Paused", "calm", "pause");
    internal static readonly Look Pending = new("Pending", "calm", "ring");

    /// <summary>Returns the style for a run. A concern, such as a pending approval, takes precedence over the plain "Running".</summary>
    internal static Look Of(WorkflowSummary run) => run.Details?.Concerns.Where(static concern => concern != RunConcern.Failed)
        .ToList() switch
    {
        { } concerns when !run.Paused && concerns.Contains(RunConcern.Blocked) => Of(RunConcern.Blocked),
        [var concern, ..] when !run.Paused => Of(concern),
        _ when run is { State: WorkflowState.Running, Paused: false, Activity: not WorkflowActivity.Unspecified } => Of(run.Activity),
        _ when run is { State: WorkflowState.Running, Paused: false, Details.WaitCount: > 0 } => Waiting,
        _ => run.Paused ? Paused : Of(run.State),
    };

    internal static Look Of(WorkflowState state) => state switch
    {
        WorkflowState.Succeeded => Succeeded,
        WorkflowState.Failed => Failed,
        WorkflowState.Partial => new("Partly failed", "bad", "cross"),
        WorkflowState.Cancelled => Cancelled,
        WorkflowState.Cancelling => new("Cancelling", "warn", "stop"),
        WorkflowState.RollingBack => new("Rolling back", "warn", "undo"),
        _ => Running,
    };

    internal static Look Of(WorkflowActivity activity) => activity switch
    {
        WorkflowActivity.Scheduled => new("Scheduled", "calm", "calendar"),
        WorkflowActivity.Queued => new("Queued", "busy", "queue"),
        WorkflowActivity.Retrying => new("Retrying", "warn", "again"),
        WorkflowActivity.Waiting => Waiting,
        _ => Running,
    };

    internal static Look Of(RunConcern concern) => concern switch
    {
        RunConcern.RollbackFailed => new("Rollback failed", "bad", "undo"),
        RunConcern.Approval => new("Needs approval", "ask", "person"),
        RunConcern.Unserved => new("No worker", "bad", "plug"),
        RunConcern.Stuck => new("Stuck", "warn", "alert"),
        RunConcern.Blocked => new("Blocked", "bad", "alert"),
        _ => Failed,
    };

    internal static Look Of(V1.Task task) => task is { State: TaskState.Running, Tool: ControlTools.Wait } ? Waiting : Of(task.State);

    internal static Look Of(TaskState state) => state switch
    {
        TaskState.Succeeded => Succeeded,
        TaskState.Failed => Failed,
        TaskState.Cancelled => Cancelled,
        TaskState.Skipped => new("Skipped", "calm", "skip"),
        TaskState.Running or TaskState.Claimed => Running,
        TaskState.RetryWait => new("Will retry", "warn", "again"),
        _ => Pending,
    };

    internal static Look Of(WorkflowStepState state) => state switch
    {
        WorkflowStepState.Queued => Of(WorkflowActivity.Queued),
        WorkflowStepState.Retrying => Of(WorkflowActivity.Retrying),
        WorkflowStepState.Waiting => Waiting,
        WorkflowStepState.Blocked => Of(RunConcern.Blocked),
        WorkflowStepState.Ended => new("Finished", "busy", "ring"),
        WorkflowStepState.Succeeded => Succeeded,
        WorkflowStepState.Failed => Failed,
        WorkflowStepState.TimedOut => new("Timed out", "warn", "clock"),
        WorkflowStepState.Cancelled => Cancelled,
        _ => Running,
    };

    internal static Look Of(EffectState state) => state switch
    {
        EffectState.Undone => new("Compensated", "good", "undo"),
        EffectState.Waived => new("Waived", "calm", "person"),
        EffectState.Owed => new("Pending", "warn", "clock"),
        EffectState.Unknown => new("May have happened", "warn", "alert"),
        _ => new("Compensation failed", "bad", "cross"),
    };

    internal static Look Of(Member member) => member switch
    {
        { State: MemberState.Dead } => new("Unreachable", "bad", "cross"),
        { State: MemberState.Suspect } => new("Suspect", "warn", "alert"),
        { CutOff: true } => new("Cut off", "bad", "plug"),
        { Leaving: true } => new("Leaving", "warn", "skip"),
        { Draining: true } => new("Draining", "warn", "pause"),
        { Flapping: true } => new("Flapping", "warn", "again"),
        _ => new("Alive", "good", "check"),
    };

    /// <summary>Returns how much of the cluster this node sees. A suspect doesn't count, because it has stopped responding.</summary>
    internal static Look Of(IReadOnlyList<Member> members, bool hasBrokenLinks)
    {
        var seen = members.Count(static member => member.Self || member.State == MemberState.Alive);
        var word = $"This node sees {seen} of {members.Count}";
        if (seen < members.Count) return new(word, 2 * seen > members.Count ? "warn" : "bad", "alert");
        return hasBrokenLinks ? new($"{word}, with broken links", "warn", "alert") : new(word, "good", "check");
    }

    internal static Look Of(Schedule schedule) =>
        schedule.Paused ? Paused : schedule.Problem.Length > 0 ? new("Stalled", "warn", "alert") : new("Active", "good", "clock");

    internal static Look Of(BreakerReport breaker) => breaker.State switch
    {
        "OPEN" => new("Open", "bad", "stop"),
        "HALF_OPEN" => new("Half-open", "warn", "again"),
        _ => new("Closed", "good", "check"),
    };
}
