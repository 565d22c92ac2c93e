using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Api;

/// <summary>
/// What a command needs of the cluster: that every member, down or not, understands its language level, and that the cluster uses the
/// level before anything of it is stored. Design: docs/design/upgrades.md.
/// </summary>
internal static class NeededLevel
{
    /// <summary>The answer of an owner that stores a workflow and cannot read it.</summary>
    public static Refused NotReadable =>
        new(RefusalReason.Unavailable, "NEWER_LANGUAGE", "This node's version is too old to read the workflow. Another node can answer.");

    /// <summary>The level of what the command brings; 0 for all that the first release has.</summary>
    public static int Of(Command command) => command switch
    {
        _ when InjectedBugs.Is(Mutant.NeededLevelIgnored) => 0,
        { LeastLevel: > 0 } => Math.Max(command.LeastLevel, Of(command with { LeastLevel = 0 })),
        ScheduleCommand { CountsForOverlap: true } => ScheduleCommand.CountingLevel,
        SubmitCommand submit => CanonicalWorkflow.LevelOf(submit.Definition.Span),
        RetryCommand { IsDryRun: false } or PauseCommand => TaskFlow.Level,
        ScheduleCommand { Action: ScheduleAction.Create or ScheduleAction.Replace } or NamespacesCommand { Set: not null } =>
            TaskFlow.Level,
        RaiseLevelCommand raise => raise.Level,
        _ => 0,
    };

    /// <summary>The command as an owner of that level reads it: level 0 without what only saves work.</summary>
    public static Command ReadableAt(int level, Command command) => command switch
    {
        { LeastLevel: > 0 } => ReadableAt(level, command with { LeastLevel = 0 }),
        SubmitCommand { Zone: not null } submit when level < RunZone.Level => ReadableAt(level, submit with { Zone = null }),
        SubmitCommand { Trace.Length: > 0 } submit when level == 0 => submit with { Trace = "", By = null },
        { By: not null } when level < Principal.Level => command with { By = null },
        GetCommand get when level == 0 => get with { Page = null },
        GetCommand { Seen: not null, Page: null } get => get with { TakesChanges = true },
        _ => command,
    };

    /// <summary>The answer as a node of that level reads it.</summary>
    public static Reply ReadableAt(int level, Reply reply) => reply switch
    {
        _ when level >= TaskFlow.Level => reply,
        Listed listed => listed with { Workflows = [.. listed.Workflows.Select(static one => one with { Facts = null })] },
        Shown { View.Facts: not null } shown => ReadableAt(level, shown with { View = shown.View with { Facts = null } }),
        LogsShown logs => logs with { Task = logs.Task with { Child = null } },
        Shown { View: var view } shown when view.Tasks.Any(static task => task.Child is not null) =>
            shown with { View = view with { Tasks = [.. view.Tasks.Select(static task => task with { Child = null })] } },
        _ => reply,
    };

    /// <summary>The level that an owner needs to read the command.</summary>
    public static int OfOwner(Command command) => command switch
    {
        LogsCommand => WorkerTool.Level,
        ScheduleCommand { CountsForOverlap: true } => ScheduleCommand.CountingLevel,
        SignalCommand or OperateCommand or HistoryCommand or ScheduleCommand or NamespacesCommand or AdmitCommand => TaskFlow.Level,
        _ => 0,
    };

    /// <summary>The refusal that names the member which does not understand that level; null where all do.</summary>
    public static Refused? WhyNot(ReplicaCall call, int level)
    {
        if (level == 0 || call.Placement.Lowest is not { } lowest || lowest.Meta.Level >= level) return null;
        return new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD",
            $"This needs language level {level}, but member {lowest.Meta.Name} ({lowest.Id}, {EnumName.Of(lowest.State)}) understands "
            + $"only {lowest.Meta.Level}. Upgrade it, or remove it with 'swim remove' if it does not come back.");
    }

    /// <summary>Why an owner does not store it now; null where it does.</summary>
    public static Refused? WhyNotStore(ReplicaCall call, CellStore store, SubmitCommand submit)
    {
        if (Of(submit) is var level && WhyNot(call, level) is { } refusal) return refusal;
        return level <= store.System.Level.Value ? null : new Refused(
            RefusalReason.Unavailable, "LEVEL_NOT_YET_HERE",
            $"This node has not heard yet that the cluster uses language level {level}. Try again.");
    }
}
