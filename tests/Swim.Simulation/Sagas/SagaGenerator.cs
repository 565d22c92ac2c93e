using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Sagas;

/// <summary>
/// Draws workflows that charge and refund: chains, parallel branches, groups, and loops of both kinds. All tasks are
/// <see cref="ProbeTool"/>, and their values tell the <see cref="Bank"/> what they stand for.
/// </summary>
internal sealed class SagaGenerator(Prng prng)
{
    private readonly int _msMax = prng.Chance(400) ? 4_000 : 600;
    private int _tasks;
    private int _loops;

    public static ExpectedRun Draw(ExpectedRun other, Prng prng) => new SagaGenerator(prng).Draw(other.IsMajority);

    private ExpectedRun Draw(bool isMajority)
    {
        var tasks = Chain(depth: 0);
        var document = new JsonObject { ["name"] = "saga", ["tasks"] = tasks };
        if (isMajority) document["consistency"] = "majority";
        if (prng.Chance(isMajority ? 700 : 250)) document["timeout"] = $"{2 + prng.Next(12)}s";
        if (prng.Chance(400)) document["on_failure"] = new JsonArray(Task(Bank.Clean, ProbeTool.Steady));
        if (prng.Chance(300)) document["finally"] = new JsonArray(Task(Bank.Clean, ProbeTool.Steady));
        if (prng.Chance(150)) document["on_winner_change"] = prng.Chance(500) ? "rerun" : "fail";
        if (prng.Chance(120))
        {
            // Only the failure ends this wait.
            tasks.Add(Task(Bank.Work, ProbeTool.Broken));
            tasks.Add(new JsonObject { ["id"] = "never", ["wait_for"] = new JsonObject { ["event"] = "never" } });
        }

        return new ExpectedRun(WorkflowGenerator.Canonical(document), []);
    }

    // Begins with a charge. A task follows the one before it, or stands beside it.
    private JsonArray Chain(int depth)
    {
        var tasks = new List<JsonObject> { Charge(null) };
        for (var left = 1 + prng.Next(3); left > 0; left--)
        {
            var before = tasks[^1];
            var task = depth < 2 && prng.Chance(depth == 0 ? 400 : 150) ? Child(before, depth + 1)
                : prng.Chance(600) ? Charge(before)
                : Task(Bank.Work, prng.Chance(200) ? ProbeTool.Broken : ProbeTool.Flaky);
            if (prng.Chance(850)) task["depends_on"] = new JsonArray($"{before["id"]}");
            if (before.ContainsKey("tool") && prng.Chance(100)) task["when"] = $"$OUTPUT[{before["id"]}].n != 0";
            tasks.Add(task);
        }

        return [.. tasks];
    }

    private JsonObject Child(JsonObject before, int depth)
    {
        var loops = prng.Chance(800) ? 1 : 0;
        _loops += loops;
        var task = new JsonObject { ["id"] = $"g{_tasks++}", ["tasks"] = Chain(depth) };
        _loops -= loops;
        if (prng.Chance(400)) task["complete"] = prng.Chance(800) ? new JsonObject { ["tolerate"] = 1 } : (JsonNode)"first";
        if (loops == 0) return task;
        task["rollback"] = prng.Chance(700) ? "each" : "together";
        // Two sides of a partition may get different lists.
        task["foreach"] = before.ContainsKey("tool") && prng.Chance(600) ? $"$OUTPUT[{before["id"]}].list" : new JsonArray("a", "b");
        return task;
    }

    private JsonObject Charge(JsonObject? before)
    {
        var (task, runsIfUnknown) = (Task(Bank.Charge, prng.Chance(700) ? ProbeTool.Steady : ProbeTool.Moody), prng.Chance(500));
        var value = task["arguments"]!["value"]!;
        value["undone_if_unknown"] = runsIfUnknown;
        if (before?["compensate"] is not null)
        {
            value["after"] = $"{before["id"]}";
            value["given"] = $"$OUTPUT[{before["id"]}].n";
        }

        // Some go through at the bank and time out here.
        if (prng.Chance(200)) task["timeout_ms"] = _msMax / 2;
        var refund = Task(Bank.Refund, prng.Chance(80) ? ProbeTool.Broken : prng.Chance(300) ? ProbeTool.Flaky : ProbeTool.Steady);
        refund.Remove("id");
        refund["if_unknown"] = runsIfUnknown ? "run" : "skip";
        refund["arguments"]!["value"]!["key"] = "$UNDO.key";
        refund["arguments"]!["value"]!["paid"] = $"$OUTPUT[{task["id"]}].n";
        task["compensate"] = refund;
        return task;
    }

    private JsonObject Task(string act, string mood)
    {
        var id = $"t{_tasks++}";
        var value = Formula.Fields(("act", act), ("mood", mood), ("task", id), ("try", "${{ $RUN.attempt }}"), ("run", "${{ $RUN.id }}"));
        if (_loops > 0) value["index"] = "$INDEX";
        // The reader takes the value for the shape of the output.
        (value["n"], value["list"]) = (0, new JsonArray());
        var retry = Formula.Fields(("max_attempts", 1 + prng.Next(3)), ("backoff_ms", 50 + prng.Next(1_500)));
        return Formula.Fields(
            ("id", id), ("tool", "builtin:delay"), ("arguments", Formula.Fields(("ms", _msMax), ("value", value))), ("retry", retry));
    }
}
