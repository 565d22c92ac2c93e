using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>The part of a row's details that only an open workflow has. It covers the open children too.</summary>
/// <param name="Kind">What the workflow waits for.</param>
/// <param name="Waits">The first awaited events.</param>
/// <param name="WaitCount">The number of all awaited events.</param>
/// <param name="Retry">The masked failure after which the workflow waits for a retry, if any.</param>
/// <param name="FinishedAddedTasks">How many of the tasks that the client generated have finished.</param>
internal sealed record WaitDetails(
    WaitKind Kind, IReadOnlyList<AwaitedEvent> Waits, int WaitCount, FailedAttempt? Retry, int FinishedAddedTasks)
{
    private const int Fields = 5;

    /// <summary>Describes an open workflow as of the time at which its run was marked as idle.</summary>
    public static WaitDetails Of(WorkflowCells cells, TreeActivity activity, IdleMark mark, long markedMs)
    {
        var (summary, works) = (DerivedRun.Of(cells).Summary!, WorkOf(cells).ToList());
        var unscheduled = works.FindAll(work => !work.IsAllScheduled(markedMs));
        var kind = new WaitKind(summary.Namespace, activity.Due.Activity, mark.Need, mark.Priority, mark.Backlog)
        {
            Concerns = ConcernFinder.OfState(summary.Outcome, summary.Facts)
                | (works.Exists(static work => work.AwaitsApproval) ? Concerns.Approval : Concerns.None),
            KeepsFailing = unscheduled.Exists(static work => work.KeepsFailing),
            IsMethod = !DerivedRun.Of(cells).IsIdleJob && cells.Method is not null,
            IsHeld = cells.IsHeldByPause,
            Retrying = unscheduled.Exists(static work => work.Ready is not null) ? ReadyTasksOf(unscheduled) : [],
        };
        var retry = activity.Retry;
        return new WaitDetails(
            kind, ConcernFinder.FirstWaitsOf(works), works.Sum(static work => work.WaitCount),
            retry is null ? null : retry with { Failure = RunMasks.Hide(cells, retry.Failure) }, summary.Added.Ended);
    }

    public static WaitDetails Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        return new WaitDetails(
            WaitKind.Read(ref reader), reader.ReadList(AwaitedEvent.Form.Read), reader.ReadIndex(),
            reader.ReadOptional(FailedAttempt.Form.Read), reader.ReadIndex());
    }

    public static void Write(ref MessagePackWriter writer, WaitDetails details)
    {
        writer.WriteArrayHeader(Fields);
        WaitKind.Write(ref writer, details.Kind);
        AwaitedEvent.Form.WriteList(ref writer, details.Waits);
        writer.Write(details.WaitCount);
        FailedAttempt.Form.Write(ref writer, details.Retry);
        writer.Write(details.FinishedAddedTasks);
    }

    private static IEnumerable<OpenWork> WorkOf(WorkflowCells? cells) => cells is not null && DerivedRun.Of(cells).Work is { } work
        ? work.Children.SelectMany(child => WorkOf(cells.Child(child))).Prepend(work)
        : [];

    private static List<(TaskNeed, int)> ReadyTasksOf(List<OpenWork> works) =>
    [
        .. works.SelectMany(static work => work.Ready ?? []).GroupBy(static tasks => tasks.Key, static tasks => tasks.Value)
            .Select(static same => (same.Key, same.Sum())),
    ];
}
