using Swim.Core.Primitives;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Flows;

/// <summary>Draws workflows with all of control flow, nested at random, under each <c>on_winner_change</c>.</summary>
internal sealed class FlowGenerator(Prng prng, bool hasWorkers = false)
{
    /// <summary>The event of waits without a timeout. It is sent for as long as the workflow is open.</summary>
    public const string Tick = "tick";

    private const int DepthMax = 3;

    private int _tasks;

    /// <summary>Draws one in the place of <paramref name="other"/>, with the same consistency.</summary>
    public static ExpectedRun Draw(ExpectedRun other, Prng prng) =>
        RunOf(new FlowGenerator(prng).DrawDocument(new FlowPlace(prng, [])), other.IsMajority, prng);

    /// <summary>The same with handlers that return workflows, and with settings for attempts.</summary>
    public static ExpectedRun DrawForWorkers(ExpectedRun other, Prng prng) =>
        RunOf(new FlowGenerator(prng, hasWorkers: true).DrawDocument(new FlowPlace(prng, [])), other.IsMajority, prng);

    /// <summary>Draws one without any control flow, in which many tasks fail.</summary>
    public static ExpectedRun DrawPlain(ExpectedRun other, Prng prng)
    {
        var tasks = Enumerable.Range(0, 2 + prng.Next(4)).Select(at => new FlowTask($"t{at}", FlowAction.Probe)
        {
            Ms = 5_000,
            Mood = ProbeTool.Flaky,
            Value = at > 0 && prng.Chance(600) ? Formula.Output($"t{prng.Next(at)}") : Formula.Of(prng.Next(1_000)),
        });
        return RunOf(new FlowBody("run", [.. tasks]), other.IsMajority, prng);
    }

    private static ExpectedRun RunOf(FlowBody body, bool isMajority, Prng prng)
    {
        var document = FlowDocument.Of(body);
        document["on_winner_change"] = new FlowPlace(prng, []).Pick("accept", "rerun", "fail");
        if (isMajority) document["consistency"] = "majority";
        if (prng.Chance(200)) document["defaults"] = Formula.Fields(("retry", Formula.Fields(("max_attempts", 2))));
        return new ExpectedRun(WorkflowGenerator.Canonical(document), []) { Flow = body };
    }

    private FlowBody DrawDocument(FlowPlace place)
    {
        var tasks = new List<FlowTask>();
        Add(tasks, place, place.Depth == 0 ? 2 + prng.Next(4) : 1 + prng.Next(2), prng.Chance(150) ? DrawStage : DrawAction);
        var output = (place with { Seen = [.. tasks] }).DrawValue();
        for (var section = 1; section < FlowTask.Sections.Length; section++)
        {
            if (prng.Chance(350)) Add(tasks, place with { IsInHandler = true }, 1 + prng.Next(2), at => DrawHandler(at, section));
        }

        return WithLimits(new FlowBody("run", tasks) { Output = place.Depth == 0 ? null : Formula.List([.. OutputsIn(output)]) });
    }

    private static IEnumerable<Formula> OutputsIn(Formula value) => value.Names.Select(static name => Formula.Output(name.Task));

    private List<FlowTask> Add(List<FlowTask> tasks, FlowPlace around, int count, Func<FlowPlace, FlowTask> draw)
    {
        for (; count > 0; count--)
        {
            var place = around with { Seen = [.. around.Seen, .. tasks] };
            tasks.Add(WithRule(draw(place), place, tasks));
        }

        return tasks;
    }

    private FlowTask WithRule(FlowTask task, FlowPlace place, List<FlowTask> before)
    {
        task = task with
        {
            DependsOn = [.. before.Where(_ => prng.Chance(300)).Select(static other => other.Id)],
            When = task.Body?.IsShort != true && prng.Chance(300) ? place.DrawCondition() : null,
        };
        var count = before.Count(task.IsDependentOn);
        if (count == 0 || prng.Chance(500)) return task;
        return task with { RunIf = place.Pick("none_failed", "all_done", "any_succeeded", "any_failed", count > 1 ? "at_least" : null) };
    }

    private FlowTask DrawHandler(FlowPlace place, int section)
    {
        var task = DrawAction(place) with { Section = section };
        return task.Action == FlowAction.Probe ? task with { Value = Formula.List(task.Value!, Formula.Error) } : task;
    }

    private FlowTask DrawAction(FlowPlace place)
    {
        var isChild = place.Depth < DepthMax && prng.Chance(place.Seen.Count == 0 ? 200 : 550 / (1 + (2 * place.Depth)));
        var task = isChild ? DrawChild(place with { Depth = place.Depth + 1 }) : DrawLeaf(place);
        var mayRepeat = task.Action != FlowAction.Fail && task.Body?.IsLoop != true;
        return mayRepeat && prng.Chance(task.Action == FlowAction.Probe ? 150 : 300) ? task with { Until = place.DrawUntil(task) } : task;
    }

    // A returned workflow must not repeat an earlier wait's event, so each of its waits has its own variant of the name.
    private Formula EventName(string name, FlowPlace place) => Formula.Of(place.IsReturned ? $"{name}/{_tasks}" : name);

    private FlowTask DrawLeaf(FlowPlace place) => prng.Next(25) switch
    {
        0 => New(FlowAction.Fail),
        1 => New(FlowAction.Delay) with { Ms = 1 + prng.Next(4_000) },
        2 => New(FlowAction.Time) with { Ms = MachineClock.TrueMs(0) + prng.Next(30_000) },
        // Nothing stops a handler, and a workflow that has ended takes no event.
        3 when !place.IsInHandler => New(FlowAction.Event) with { Value = EventName(Tick, place) },
        < 7 => New(FlowAction.Event) with
        {
            Ms = 1_000 + prng.Next(8_000),
            Value = place.HasItem ? new Formula("go-$INDEX", static scope => $"go-{scope.Index}") : EventName("go-0", place),
        },
        _ => NewTool(FlowAction.Probe, place) with
        {
            Ms = place.Pick(100, 2_000, 5_000),
            Mood = prng.Chance(40) ? ProbeTool.Broken : prng.Chance(650) ? ProbeTool.Moody : ProbeTool.Steady,
            Value = place.DrawValue(),
            HasSecret = prng.Chance(50) && !place.IsReturned,
        },
    };

    private FlowTask DrawChild(FlowPlace place)
    {
        var (task, kind) = (New(FlowAction.Child), place.Pick("foreach", "foreach", "matrix", "replicas", "tasks", "run"));
        var apart = place with { Seen = [], HasItem = false, HasInput = true };
        if (hasWorkers && prng.Chance(400)) return DrawReturn(place, apart with { IsReturned = true });
        if (kind == "run") return task with { Value = place.DrawValue(), Body = DrawDocument(apart) };

        var hasList = kind is "foreach" or "matrix";
        var inside = place with { HasItem = place.HasItem || hasList };
        var body = kind != "tasks" && prng.Chance(500)
            ? new FlowBody(kind, [DrawOnly(task.Id, inside, hasList)]) { IsShort = true }
            : new FlowBody(kind, Add([], inside, 1 + prng.Next(kind == "tasks" ? 3 : 2), DrawAction));
        return task with { Value = hasList ? place.DrawList() : null, Body = WithLimits(WithCompletion(body, place)) };
    }

    private FlowTask DrawReturn(FlowPlace place, FlowPlace inside) => NewTool(FlowAction.Return, place) with
    {
        Ms = place.Pick(10, 1_000, 6_000),
        Value = place.DrawValue(),
        Body = DrawDocument(inside),
    };

    private FlowTask DrawOnly(string id, FlowPlace place, bool hasList)
    {
        var task = DrawLeaf(place) with { Id = id, When = hasList && prng.Chance(150) ? FlowPlace.NotSecond : null };
        return task.Action != FlowAction.Fail && prng.Chance(150) ? task with { Until = place.DrawUntil(task) } : task;
    }

    private FlowBody WithCompletion(FlowBody body, FlowPlace place)
    {
        var hasOutput = !body.IsShort && prng.Chance(250);
        var isVote = body.Kind == "replicas" && prng.Chance(500);
        return body with
        {
            Complete = isVote ? "majority" : place.Pick(null, null, null, "first", "at_least", "tolerate", "percent"),
            Output = hasOutput ? Formula.List(Formula.Output(place.Pick(body.Tasks).Id)) : null,
            Aggregate = !hasOutput && prng.Chance(150) ? Formula.List(Formula.Results) : null,
            Fallback = prng.Chance(200) ? Formula.List(Formula.Results, Formula.Failures) : null,
        };
    }

    private FlowTask DrawStage(FlowPlace place)
    {
        var body = WithLimits(new FlowBody("stage", Add([], place with { Depth = place.Depth + 1 }, 1 + prng.Next(3), DrawAction)));
        body = body with { IsSequential = body.MaxConcurrency is null && prng.Chance(500) };
        return New(FlowAction.Child) with { Body = body with { OnPartialFailure = place.Pick(null, "continue", "collect") } };
    }

    private FlowBody WithLimits(FlowBody body) => body with
    {
        MaxConcurrency = prng.Chance(body.IsLoop ? 400 : 150) ? 1 + prng.Next(2) : null,
        TimeoutMs = prng.Chance(150) ? 1_000 + prng.Next(15_000) : null,
    };

    private FlowTask NewTool(FlowAction action, FlowPlace place) => !hasWorkers ? New(action) : New(action) with
    {
        AtMostOnce = prng.Chance(150),
        TimeoutMs = prng.Chance(100) ? 1_500 : null,
        MaxAttempts = prng.Chance(150) ? 2 : null,
        Priority = place.Pick(null, null, null, "high", "low"),
    };

    private FlowTask New(FlowAction action) => new($"t{_tasks++}", action);
}
