using System.Globalization;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Swim.Node.Calls;
using Swim.V1;
using Task = Swim.V1.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Splits a large workflow into messages below 4 MiB, the default limit of gRPC clients. It serves both the pages of <c>GetWorkflow</c> and
/// the events of <c>WatchWorkflow</c>. If a task's dependency list alone is too long, the list continues in the next message.
/// </summary>
internal static class TaskPages
{
    /// <summary>The maximum size of a message: 3.75 MiB.</summary>
    public const int BytesMax = 15 << 18;

    // An owner can produce this many tasks in a few dozen milliseconds.
    private const int TasksMax = 10_000;

    private const int MergesBytesMax = 1 << 20;

    // The protobuf tag and length that precede each task in the list.
    private const int TaskOverheadBytes = 6;

    /// <summary>Returns the range of tasks to request from an owner for a page.</summary>
    public static (int From, int Count) RangeOf(int maxTasks, string token) =>
        (ParseToken(token).Task, maxTasks is 0 or > TasksMax ? TasksMax : maxTasks);

    /// <summary>
    /// Reduces a workflow to the page that starts at <paramref name="token"/>. A task limit of 0 means as many tasks as fit. If the owner
    /// returned only a range of the tasks, <paramref name="part"/> has the index of the first one and the total count.
    /// </summary>
    public static Workflow PageOf(Workflow workflow, int maxTasks, string token, (int From, int Total)? part = null)
    {
        var isWhole = token.Length == 0 && part is null && maxTasks >= workflow.Tasks.Count;
        if (isWhole && workflow.CalculateSize() <= MergesBytesMax) return workflow;
        var tasks = workflow.Tasks.ToList();
        var (first, total) = part ?? (0, tasks.Count);
        var from = ParseToken(token) with { Task = ParseToken(token).Task - first };
        workflow.Tasks.Clear();
        if (token.Length > 0) (workflow.OutputJson, workflow.Merges) = ("", null);
        Shorten(workflow.Merges);
        var next = Fill(workflow.Tasks, tasks, from, maxTasks == 0 ? int.MaxValue : maxTasks, BytesMax - workflow.CalculateSize());
        workflow.NextPageToken = first + next.Task < total
            ? string.Create(CultureInfo.InvariantCulture, $"{first + next.Task}.{next.Dependency}")
            : "";
        return workflow;
    }

    /// <summary>Returns a watch event as one or more messages. Only the last message has the resume token.</summary>
    public static IEnumerable<WatchWorkflowResponse> SplitEvent(WatchWorkflowResponse update)
    {
        if (update.CalculateSize() <= BytesMax)
        {
            yield return update;
            yield break;
        }

        var tasks = TasksOf(update);
        // Work on a copy, because the `WatchFeed` compares later updates with the message that it has returned.
        var part = update.Clone();
        TasksOf(part).Clear();
        Shorten(part.Snapshot?.Merges ?? part.Delta?.Merges);
        for (var next = default(Cursor); ;)
        {
            next = Fill(TasksOf(part), tasks, next, int.MaxValue, BytesMax - part.CalculateSize());
            (part.More, part.ResumeToken) = next.Task < tasks.Count ? (true, ByteString.Empty) : (false, update.ResumeToken);
            yield return part;
            if (!part.More) yield break;
            part = part.Snapshot is null
                ? new WatchWorkflowResponse { Delta = new WorkflowDelta() }
                : new WatchWorkflowResponse { Snapshot = new Workflow() };
        }
    }

    private static RepeatedField<Task> TasksOf(WatchWorkflowResponse update) => update.Snapshot?.Tasks ?? update.Delta.Tasks;

    // Adds as many tasks as fit, and returns the position at which the next message starts.
    private static Cursor Fill(RepeatedField<Task> page, IReadOnlyList<Task> tasks, Cursor next, int maxTasks, int remainingBytes)
    {
        while (next.Task < tasks.Count && page.Count < maxTasks)
        {
            var task = next.Dependency == 0 ? tasks[next.Task] : RemainderOf(tasks[next.Task], next.Dependency);
            var size = task.CalculateSize() + TaskOverheadBytes;
            if (size > remainingBytes && size > BytesMax / 2 && task.DependsOn.Count > 1)
                return AddPartialTask(page, task, next, remainingBytes);
            // A task that wouldn't fit even in an empty message is sent in its own message anyway.
            if (size > remainingBytes && (page.Count > 0 || remainingBytes < BytesMax / 2)) return next;

            page.Add(task);
            remainingBytes -= size;
            next = new Cursor(next.Task + 1, 0);
        }

        return next;
    }

    private static Cursor AddPartialTask(RepeatedField<Task> page, Task task, Cursor next, int remainingBytes)
    {
        var part = task.Clone();
        part.DependsOn.Clear();
        remainingBytes -= part.CalculateSize() + TaskOverheadBytes;
        var taken = task.DependsOn.TakeWhile(dependency => (remainingBytes -= CodedOutputStream.ComputeStringSize(dependency) + 1) >= 0)
            .ToList();
        if (taken.Count == 0 && page.Count > 0) return next;
        // If not even one dependency fits in an empty message, send an oversized message instead of returning the same page forever.
        if (taken.Count == 0) taken.Add(task.DependsOn[0]);
        part.DependsOn.AddRange(taken);
        page.Add(part);
        return next with { Dependency = next.Dependency + taken.Count };
    }

    private static Task RemainderOf(Task task, int dependency)
    {
        var rest = new Task { Id = task.Id };
        rest.DependsOn.AddRange(task.DependsOn.Skip(dependency));
        return rest;
    }

    // Drops entries until the merge report fits. Its counts still show the true totals.
    private static void Shorten(MergeReport? merges)
    {
        while (merges?.CalculateSize() > MergesBytesMax)
        {
            Halve(merges.Tasks);
            Halve(merges.Consumers);
        }
    }

    private static void Halve<T>(RepeatedField<T> list)
    {
        for (var keep = list.Count / 2; list.Count > keep;) list.RemoveAt(list.Count - 1);
    }

    private static Cursor ParseToken(string token)
    {
        if (token.Length == 0) return default;
        var parts = token.Split('.');
        return parts.Length == 2 && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var task)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var dependency)
            ? new Cursor(task, dependency)
            : throw ApiErrors.Invalid("page_token is not valid. Leave it empty for the first page.");
    }

    /// <summary>A position in a workflow: the index of a task, and the number of its dependencies that have already been sent.</summary>
    private readonly record struct Cursor(int Task, int Dependency);
}
