using Grpc.Core;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Graphs;

/// <summary>
/// Reads a run and its child workflows from the cluster, and converts them to the boxes that <c>swim graph</c> draws. A loop shows at most
/// <paramref name="maxElements"/> of its elements, and one box that summarizes the rest.
/// </summary>
internal sealed class RunBoxes(CommandRun run, string namespaceName, int maxElements)
{
    private const int ChildrenMax = 1_000;

    private readonly NodeNames _names = new(run.Client);
    private long _startMs, _nowMs;
    private int _childCount;

    public async Task<DiagramBox> ReadAsync(string id, CancellationToken cancel)
    {
        var workflow = await run.Client.GetAsync(id, namespaceName, cancel: cancel).ConfigureAwait(false);
        await _names.RefreshAsync(cancel).ConfigureAwait(false);
        (_startMs, _nowMs) = (workflow.CreatedUnixMs, run.Terminal.Clock.GetUtcNow().ToUnixTimeMilliseconds());
        var time = TimeOf(_startMs, workflow.FinishedUnixMs);
        return new DiagramBox(workflow.Name, [id, Elapsed.Text(time.ToMs)])
        {
            State = EnumText.Of(workflow.State),
            Time = time,
            Inner = await BuildChildrenAsync(workflow, cancel).ConfigureAwait(false),
        };
    }

    private async Task<List<DiagramBox>> BuildChildrenAsync(Workflow workflow, CancellationToken cancel)
    {
        var (collapsed, boxes) = (FindCollapsedTasks(workflow.Tasks), new List<DiagramBox>());
        var visible = workflow.Tasks.ExceptBy(collapsed.Select(static task => task.Id), static task => task.Id).ToList();
        if ((_childCount += visible.Count(static task => task.ChildId.Length > 0)) > ChildrenMax)
            throw new BadInputException($"A graph shows at most {ChildrenMax} children. Lower --elements, or give the ID of one child.");
        foreach (var task in visible) boxes.Add(await WithChildAsync(BuildTask(task), task.ChildId, cancel).ConfigureAwait(false));
        var counts = collapsed.CountBy(static task => task.State).Select(static state => $"{state.Value} {EnumText.Of(state.Key)}");
        return collapsed.Count == 0 ? boxes : [.. boxes, new DiagramBox($"({collapsed.Count} more)", [.. counts])];
    }

    private async Task<DiagramBox> WithChildAsync(DiagramBox box, string id, CancellationToken cancel)
    {
        if (id.Length == 0) return box;
        try
        {
            var child = await run.Client.GetAsync(id, namespaceName, cancel: cancel).ConfigureAwait(false);
            return box with { Inner = await BuildChildrenAsync(child, cancel).ConfigureAwait(false) };
        }
        catch (SwimException failure) when (failure.Status == StatusCode.NotFound)
        {
            return box with { Facts = [.. box.Facts, "its child was not found"] };
        }
    }

    // Returns the tasks to hide if the workflow is a loop, which is recognized by task IDs that end in .0, .1 and so on. A single element
    // is never hidden, because its summary would take the same space.
    private List<V1.Task> FindCollapsedTasks(IEnumerable<V1.Task> tasks)
    {
        var loopElements = tasks.GroupBy(static task => Path.GetExtension(task.Id)).ToList();
        if (loopElements.Count - 1 <= maxElements || loopElements.Index().Any(static element => element.Item.Key != $".{element.Index}"))
            return [];
        return [.. loopElements.OrderBy(static element => element.Min(DisplayPriority)).Skip(maxElements)
            .SelectMany(static element => element)];
    }

    private static int DisplayPriority(V1.Task task) => task.State switch
    {
        TaskState.Failed => 0,
        TaskState.Running or TaskState.Claimed or TaskState.RetryWait => 1,
        TaskState.Succeeded => 2,
        _ => 3,
    };

    private DiagramBox BuildTask(V1.Task task)
    {
        var hasTime = task.StartedUnixMs > 0 && (task.FinishedUnixMs > 0 || task.State is TaskState.Running or TaskState.Claimed);
        var time = TimeOf(task.StartedUnixMs, task.FinishedUnixMs);
        string[] facts =
        [
            task.Executor.Length > 0 ? $"{task.Tool} on {_names.Of(task.Executor)}" : task.Tool,
            hasTime ? $"at {Elapsed.Text(time.FromMs)} for {Elapsed.Text(time.ToMs - time.FromMs)}" : "",
            task.Generation > 0 ? $"round {task.Generation + 1}" : "",
            task.Attempt > 1 ? $"attempt {task.Attempt}" : "",
            task.Error is { Code.Length: > 0 } error ? $"{error.Code}: {error.Message}" : "",
        ];
        return new DiagramBox(task.Id, Array.FindAll(facts, static fact => fact.Length > 0))
        {
            After = task.DependsOn,
            State = EnumText.Of(task.State),
            Time = hasTime ? time : null,
        };
    }

    private (long FromMs, long ToMs) TimeOf(long startedMs, long finishedMs) =>
        (startedMs - _startMs, (finishedMs > 0 ? finishedMs : _nowMs) - _startMs);
}
