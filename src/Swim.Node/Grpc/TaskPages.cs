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
    private const int FrameBytes = 6;

    /// <summary>Returns the range of tasks to request from an owner for a page.</summary>
    public static (int From, int Count) RangeOf(int most, string token) =>
        (PlaceOf(token).Task, most is 0 or > TasksMax ? TasksMax : most);

    /// <summary>
    /// Reduces a workflow to the page that starts at <paramref name="token"/>. A task limit of 0 means as many tasks as fit. If the owner
    /// returned only a range of the tasks, <paramref name="part"/> has the index of the first one and the total count.
    /// </summary>
    public static Workflow PageOf(Workflow workflow, int most, string token, (int From, int Total)? part = null)
    {
        var isWhole = token.Length == 0 && part is null && most >= workflow.Tasks.Count;
        if (isWhole && workflow.CalculateSize() <= MergesBytesMax) return workflow;
        var all = workflow.Tasks.ToList();
        var (first, total) = part ?? (0, all.Count);
        var from = PlaceOf(token) with { Task = PlaceOf(token).Task - first };
        workflow.Tasks.Clear();
        if (token.Length > 0) (workflow.OutputJson, workflow.Merges) = ("", null);
        Shorten(workflow.Merges);
        var next = Fill(workflow.Tasks, all, from, most == 0 ? int.MaxValue : most, BytesMax - workflow.CalculateSize());
        workflow.NextPageToken = first + next.Task < total ? string.Create(CultureInfo.InvariantCulture, $"{first + next.Task}.{next.Dependency}") : "";
        return workflow;
    }

    /// <summary>Returns a watch event as one or more messages. Only the last message has the resume token.</summary>
    public static IEnumerable<WatchWorkflowResponse> PartsOf(WatchWorkflowResponse news)
    {
        if (news.CalculateSize() <= BytesMax)
        {
            yield return news;
            yield break;
        }

        var all = TasksOf(news);
        // Work on a copy, because the `WatchFeed` compares later updates with the message that it has returned.
        var part = news.Clone();
        TasksOf(part).Clear();
        Shorten(part.Snapshot?.Merges ?? part.Delta?.Merges);
        for (var next = default(Place); ;)
        {
            next = Fill(TasksOf(part), all, next, int.MaxValue, BytesMax - part.CalculateSize());
            (part.More, part.ResumeToken) = next.Task < all.Count ? (true, ByteString.Empty) : (false, news.ResumeToken);
            yield return part;
            if (!part.More) yield break;
            part = part.Snapshot is null ? new WatchWorkflowResponse { Delta = new WorkflowDelta() } : new WatchWorkflowResponse { Snapshot = new Workflow() };
        }
    }

    private static RepeatedField<Task> TasksOf(WatchWorkflowResponse news) => news.Snapshot?.Tasks ?? news.Delta.Tasks;

    // Adds as many tasks as fit, and returns the position at which the next message starts.
    private static Place Fill(RepeatedField<Task> page, IReadOnlyList<Task> all, Place next, int most, int left)
    {
        while (next.Task < all.Count && page.Count < most)
        {
            var task = next.Dependency == 0 ? all[next.Task] : RestOf(all[next.Task], next.Dependency);
            var size = task.CalculateSize() + FrameBytes;
            if (size > left && size > BytesMax / 2 && task.DependsOn.Count > 1) return Cut(page, task, next, left);
            // A task that wouldn't fit even in an empty message is sent in its own message anyway.
            if (size > left && (page.Count > 0 || left < BytesMax / 2)) return next;

            page.Add(task);
            left -= size;
            next = new Place(next.Task + 1, 0);
        }

        return next;
    }

    private static Place Cut(RepeatedField<Task> page, Task task, Place next, int left)
    {
        var part = task.Clone();
        part.DependsOn.Clear();
        left -= part.CalculateSize() + FrameBytes;
        var taken = task.DependsOn.TakeWhile(dependency => (left -= CodedOutputStream.ComputeStringSize(dependency) + 1) >= 0).ToList();
        if (taken.Count == 0 && page.Count > 0) return next;
        // If not even one dependency fits in an empty message, send an oversized message instead of returning the same page forever.
        if (taken.Count == 0) taken.Add(task.DependsOn[0]);
        part.DependsOn.AddRange(taken);
        page.Add(part);
        return next with { Dependency = next.Dependency + taken.Count };
    }

    private static Task RestOf(Task task, int dependency)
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

    private static Place PlaceOf(string token)
    {
        if (token.Length == 0) return default;
        var parts = token.Split('.');
        return parts.Length == 2 && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var task)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var dependency)
            ? new Place(task, dependency)
            : throw ApiErrors.Invalid("page_token is not valid. Leave it empty for the first page.");
    }

    /// <summary>A position in a workflow: the index of a task, and the number of its dependencies that have already been sent.</summary>
    private readonly record struct Place(int Task, int Dependency);
}
