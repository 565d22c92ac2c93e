using System.Text.Json.Nodes;
using Swim.Core.State;

namespace Swim.Simulation.Flows;

/// <summary>The oracle's part for a child: how its elements stand, and how the task that runs it must end.</summary>
internal sealed class FlowCompletion(FlowState child)
{
    private readonly FlowBody _body = child.Run.Body;
    private readonly int[][] _tasks = [.. child.Run.Tasks.Chunk(child.Run.Body.IsLoop ? child.Run.Width : 1)];

    public IReadOnlyList<FlowEnd> Elements => field ??= [.. _tasks.Select(ElementOf)];

    public bool IsMet => _body.OnPartialFailure is not null || _body.Complete switch
    {
        "first" => Successes.Any(),
        "at_least" => Successes.Count() >= 2,
        "majority" => OfMajority is not null,
        "tolerate" => Failures <= 1,
        "percent" => Failures <= Elements.Count / 2,
        _ => Failures == 0,
    };

    public FlowEnd End => (IsMet ? _body.Aggregate : _body.Fallback) switch
    {
        { } value => FlowEnd.Success(value.Value(child.Run.Around with { Results = Results, Failures = Failures })),
        _ when !IsMet => FlowEnd.Failure(Code),
        _ when _body is { IsLoop: false, Output: { } output } => FlowEnd.Success(output.Value(child.ScopeOf(0, child.Run.Tasks))),
        _ when _body.Complete == "first" => Elements[Successes.MinBy(at => _tasks[at].Max(task => child.Cells.StatusOf(task)?.Timestamp))],
        _ => _body.Complete == "majority" ? OfMajority! : FlowEnd.Success(Results),
    };

    private string Code => child is { IsCutShort: true, Cells.Cause: StopCause.Timeout } ? "TIMEOUT"
        : _body.Complete == "majority" ? "NO_MAJORITY"
        : "CHILD_FAILED";

    private IEnumerable<int> Successes => Enumerable.Range(0, Elements.Count).Where(element => Elements[element].IsSuccess);

    private int Failures => Elements.Count(static end => end.IsFailure);

    private FlowEnd? OfMajority =>
        Elements.FirstOrDefault(one => one.IsSuccess && 2 * Elements.Count(other => other.Seen == one.Seen) > Elements.Count);

    private JsonNode Results => _body.IsLoop ? Formula.ListOf(Elements.Select(static end => end.Output)) : ByTask(child.Run.Tasks);

    private JsonObject ByTask(IEnumerable<int> tasks) => Formula.MapOf(tasks.Select(task =>
        (child.Run[task].Id, _body.OnPartialFailure == "collect" && child[task].IsFailure ? ErrorOf(task) : child[task].Output)));

    private JsonObject ErrorOf(int task)
    {
        var run = child.Run;
        var cause = run.Before(task).Where(other => run[task].IsDependentOn(run[other]) || run.NamedBy(task).Contains(other));
        var message = child[task] == FlowEnd.AfterFailure
            ? $"Dependency {run[cause.First(other => child[other].IsFailure)].Id} failed"
            : child.Cells.StatusOf(task)!.Detail.Failure.Message;
        return Formula.Fields(("error", Formula.Fields(("task", run[task].Id), ("code", child[task].Code), ("message", message))));
    }

    private FlowEnd ElementOf(int[] tasks, int element)
    {
        var ends = tasks.Select(task => child[task]).ToList();
        var without = ends.Find(static end => end.IsOpen) ?? ends.Find(static end => end.IsFailure) ?? ends.Find(FlowEnd.NotNeeded.Equals);
        if (without is not null || !ends.Exists(static end => end.IsSuccess)) return without ?? FlowEnd.Passed;
        if (_body is { IsLoop: true, Output: { } output }) return FlowEnd.Success(output.Value(child.ScopeOf(element, tasks)));
        return ends is [var only] ? only : FlowEnd.Success(ByTask(tasks));
    }
}
