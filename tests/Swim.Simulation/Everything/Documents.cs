using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Faults;
using Swim.Simulation.Flows;
using Swim.Simulation.Outside;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Everything;

/// <summary>
/// Draws the workflows of a recipe. A task whose value has an <c>effect</c> stands for a call to a service, which the outside model hears.
/// </summary>
internal sealed class Documents(Recipe recipe)
{
    private static readonly Feature[] Kinds =
    [
        Feature.Graphs, Feature.Delays, Feature.Batches, Feature.Flows, Feature.Sagas, Feature.Limits, Feature.Breakers,
        Feature.LargeValues, Feature.StubbornHandlers, Feature.Workers,
    ];

    /// <summary>Makes a workflow of one task.</summary>
    public static ExpectedRun Job(string effect, int ms = 50) => Of("job", Call(JobConventions.TaskId, effect, ms));

    /// <summary>Makes a workflow of one task, whose argument and result have at least this size.</summary>
    public static ExpectedRun Padded(string effect, int bytes)
    {
        var call = Call(JobConventions.TaskId, effect, 50);
        ValueOf(call)["text"] = new string('x', bytes);
        return Of("job", call);
    }

    /// <summary>Makes a workflow whose task follows a delay. Empty lists as padding take much memory, and are quick to read.</summary>
    public static ExpectedRun Delayed(string effect, TimeSpan delay, int padding = 0)
    {
        var wait = Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("delay", $"{(int)delay.TotalMilliseconds}ms"))));
        var call = Call(JobConventions.TaskId, effect, 10);
        if (padding > 0) ValueOf(call)["padding"] = Formula.ListOf(Enumerable.Range(0, padding).Select(static _ => new JsonArray()));
        call["depends_on"] = new JsonArray("wait");
        return Of("job", wait, call) with { Delay = delay };
    }

    /// <summary>Makes a job for a reusable key. It need not run, since a later call may supersede or cancel it.</summary>
    public static ExpectedRun Keyed(string effect, TimeSpan delay, TimeSpan work)
    {
        // A late call runs the document of a newer one, and that is an effect of its own.
        var call = Call(JobConventions.TaskId, effect + " in ${{ $RUN.id }}", (int)work.TotalMilliseconds);
        if (delay == TimeSpan.Zero) return Of("keyed", call) with { Effects = 0 };
        var wait = Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("delay", $"{(int)delay.TotalMilliseconds}ms"))));
        call["depends_on"] = new JsonArray("wait");
        return Of("keyed", wait, call) with { Effects = 0, Delay = delay };
    }

    /// <summary>Makes a job that fails for good.</summary>
    public static ExpectedRun Failing(string effect)
    {
        var call = Call(JobConventions.TaskId, effect, 500);
        ValueOf(call)["mood"] = ProbeTool.Broken;
        return Of("failing", call) with { Effects = 0 };
    }

    /// <summary>
    /// Makes a job for a worker that has a single attempt, and snoozes so often that attempts are dropped. Its arguments are in its input.
    /// </summary>
    public static ExpectedRun Snoozing(string effect)
    {
        var call = Call("t", effect, 100);
        call["tool"] = "sim:delay";
        ValueOf(call)[SimPool.Snoozes] = 8;
        var input = call["arguments"]!;
        call["arguments"] = Formula.Fields(("ms", "$INPUT.ms"), ("value", "$INPUT.value"));
        return Of("snoozing", call) with { InputOf = Write };

        byte[] Write(WorkflowId id)
        {
            input["value"]!["run"] = id.ToString();
            if (id.Place % 2 == 0) input[JobConventions.DueMember] = "1ms";
            return CanonicalJson.Write(input);
        }
    }

    /// <summary>Makes a workflow that waits until a time.</summary>
    public static ExpectedRun Alarm(long unixMs)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("O", CultureInfo.InvariantCulture);
        return Of("alarm", Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("time", time))))) with { Effects = 0 };
    }

    /// <summary>Makes a workflow that waits for an event which nobody sends, until its timeout.</summary>
    public static ExpectedRun Overdue()
    {
        var wait = Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("event", "never"))));
        var document = Formula.Fields(("name", WorksUnaidedChecker.Overdue), ("timeout", "3s"), ("tasks", new JsonArray(wait)));
        return new ExpectedRun(WorkflowGenerator.Canonical(document), []);
    }

    /// <summary>Makes a job for a worker, which is either healthy or ends that worker's process.</summary>
    public static ExpectedRun OnWorker(string effect, bool kills)
    {
        var call = Call("t", effect, 3_000);
        call["tool"] = "sim:delay";
        if (!kills) return Of("bystander", call);
        ValueOf(call)[SimWorker.EndsProcess] = true;
        return Of("killer", call) with { Effects = 0 };
    }

    /// <summary>Makes a job that keeps a worker's slot for the given time.</summary>
    public static ExpectedRun WorkerJob(string effect, int ms)
    {
        var call = Call("t", effect, ms);
        call["tool"] = "sim:delay";
        return Of("burst", call);
    }

    /// <summary>Makes a loop over so many elements.</summary>
    public static ExpectedRun Batch(string effect, int count, int ms)
    {
        var call = Call("t", $"{effect}/$ITEM", ms);
        call["foreach"] = Formula.ListOf(Enumerable.Range(0, count).Select(static item => (JsonNode)item));
        return Of("job", call) with { Effects = count };
    }

    /// <summary>Draws one in the place of a graph of plain tasks.</summary>
    public ExpectedRun Draw(ExpectedRun graph, Prng shared)
    {
        var prng = new Prng(shared.NextUInt64());
        var effect = $"e{prng.NextUInt64():x}";
        var added = recipe.Draw($"document of {effect}");
        if (recipe.Has(Feature.Isolation) && added.Chance(400)) return Orders.Draw(added);
        if (recipe.Has(Feature.AtMostOnce) && added.Chance(400)) return Once(effect, added);
        var candidates = prng.Order(Kinds.Length).Take(4).Select(static at => Kinds[at]);
        return candidates.Where(recipe.Has).Cast<Feature?>().FirstOrDefault() switch
        {
            Feature.Graphs => graph,
            // Some jobs wait for longer than a short retention period.
            Feature.Delays when recipe.Has(Feature.ShortRetention) && prng.Chance(250) => Delayed(effect, TimeSpan.FromSeconds(60)),
            Feature.Delays => Delayed(effect, prng.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30))),
            Feature.Batches => Batch(effect, 2 + prng.Next(20), prng.Next(500)),
            Feature.Flows => recipe.Has(Feature.Workers) ? FlowGenerator.DrawForWorkers(graph, prng) : FlowGenerator.Draw(graph, prng),
            Feature.Sagas => SagaGenerator.Draw(graph, prng),
            Feature.Limits => ScheduledRuns.With(graph, () => ScheduledRuns.Anything(prng), prng.Next(4)),
            Feature.Breakers => Guarded(effect, prng),
            Feature.LargeValues => Large(effect, prng),
            Feature.StubbornHandlers => LateCharge(effect, prng),
            Feature.Workers => SimPool.Of(graph),
            _ => Job(effect, prng.Next(prng.Chance(300) ? 25_000 : 500)),
        };
    }

    // It fails if its attempt is lost, so it need not have its effect.
    private ExpectedRun Once(string effect, Prng prng)
    {
        var call = Call("t", effect, prng.Next(6_000));
        call["at_most_once"] = true;
        if (recipe.Has(Feature.Workers) && prng.Chance(500)) call["tool"] = "sim:delay";
        var wait = Formula.Fields(("id", "wait"), ("wait_for", Formula.Fields(("delay", $"{1 + prng.Next(15_000)}ms"))));
        call["depends_on"] = new JsonArray("wait");
        return Of("once", wait, call) with { Effects = 0 };
    }

    // Some inputs always fail, and the others share their breaker.
    private static ExpectedRun Guarded(string effect, Prng prng)
    {
        var call = Call("t", effect, 100);
        call["circuit_breaker"] = Formula.Fields(("category", "service"), ("failures", 2), ("successes", 1), ("reset", "1s"));
        call["retry"] = Formula.Fields(("max_attempts", 2), ("backoff_ms", 100));
        if (prng.Chance(700)) return Of("job", call);
        ValueOf(call)["mood"] = ProbeTool.Broken;
        return Of("bad-input", call) with { Effects = 0 };
    }

    private static ExpectedRun Large(string effect, Prng prng)
    {
        var first = Call("a", effect, prng.Next(3_000));
        ValueOf(first)["text"] = new string('x', 1_000 + prng.Next(prng.Chance(300) ? 80_000 : 20_000));
        var second = Call("b", $"{effect}/b", prng.Next(8_000));
        ValueOf(second)["text"] = "$OUTPUT[a].text";
        return Of("job", first, second) with { Effects = 2 };
    }

    // The charge goes through after its timeout, perhaps long after.
    private static ExpectedRun LateCharge(string effect, Prng prng)
    {
        var refund = Call("", $"{effect}/undo", 50);
        refund.Remove("id");
        var isUndoneIfUnknown = prng.Chance(600);
        refund["if_unknown"] = isUndoneIfUnknown ? "run" : "skip";
        ValueOf(refund)["act"] = Bank.Refund;
        ValueOf(refund)["key"] = "$UNDO.key";
        ValueOf(refund)["voucher"] = "$OUTPUT[t].voucher.id";
        var charge = Call("t", effect, prng.Next(20_000));
        charge["tool"] = "sim:delay";
        charge["timeout_ms"] = 1_000;
        charge["retry"] = Formula.Fields(("max_attempts", 1 + prng.Next(2)));
        charge["compensate"] = refund;
        ValueOf(charge)["voucher"] = "${{ $RUN.attempt > 0 ? null : 0 }}";
        ValueOf(charge)["act"] = Bank.Charge;
        ValueOf(charge)["undone_if_unknown"] = isUndoneIfUnknown;
        ValueOf(charge)[SimWorker.IgnoresToken] = true;
        return Of("late-charge", charge) with { Effects = 0 };
    }

    private static JsonObject Call(string id, string effect, int ms)
    {
        var value = Formula.Fields(("effect", effect), ("run", "${{ $RUN.id }}"));
        return Formula.Fields(("id", id), ("tool", "builtin:delay"), ("arguments", Formula.Fields(("ms", ms), ("value", value))));
    }

    private static JsonNode ValueOf(JsonObject call) => call["arguments"]!["value"]!;

    private static ExpectedRun Of(string name, params JsonNode[] tasks) =>
        new(WorkflowGenerator.Canonical(Formula.Fields(("name", name), ("tasks", new JsonArray(tasks)))), []) { Effects = 1 };
}
