using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Sagas;

/// <summary>
/// Draws orders that are charged and then shipped. An isolated node has a reason to give up on each: it can't reach the shipping service,
/// or it misses the approval, and then a wait or the workflow times out.
/// </summary>
internal static class Orders
{
    private const string Name = "shipment";
    private const string Approval = "approval";
    private const int SignalsMax = 20;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Draws an order. A few refunds always fail, which takes 80 seconds unless their attempts are limited.</summary>
    public static ExpectedRun Draw(Prng prng, int? refundAttempts = null)
    {
        var ship = Call("ship", 200, Formula.Fields((ServiceTool.Marker, true)));
        ship["depends_on"] = new JsonArray("ready");
        ship["retry"] = Formula.Fields(("max_attempts", 1 + prng.Next(3)), ("backoff_ms", 200));
        var document = Formula.Fields(("name", Name));
        var wait = Formula.Fields(("event", Approval));
        switch (prng.Next(4))
        {
            case 0: wait["timeout"] = $"{25 + prng.Next(10)}s"; break;
            case 1: document["timeout"] = $"{30 + prng.Next(10)}s"; break;
            default: wait = Formula.Fields(("delay", $"{4 + prng.Next(6)}s")); break;
        }

        var ready = Formula.Fields(("id", "ready"), ("wait_for", wait), ("depends_on", new JsonArray("charge")));
        document["tasks"] = new JsonArray(prng.Chance(600) ? Charge(refundAttempts) : Call("charge", 200, []), ready, ship);
        if (prng.Chance(500)) document["on_failure"] = new JsonArray(Call("apologize", 50, []));
        return new ExpectedRun(WorkflowGenerator.Canonical(document), []);
    }

    /// <summary>Approves each order some seconds after its submission, through a node that isn't isolated.</summary>
    public static void Approve(Workload work)
    {
        var caller = new Caller(work.Cluster, "approvals");
        foreach (var order in work.Submissions.Where(static one => one.Expected.Read.Name == Name).DistinctBy(static one => one.Id))
        {
            var signal = new SignalCommand(Caller.Namespace, order.Id, Approval, Approval, CanonicalJson.Write(true));
            var left = SignalsMax;
            caller.After(order.At + (4 * Second), () => caller.Repeat(2 * Second, () =>
            {
                var nodes = work.Cluster.Service.Where(node => node.Serves && !work.Cluster.WithoutService.Contains(node.Index)).ToList();
                if (left > 0 && nodes.Count > 0) nodes[caller.Prng.Next(nodes.Count)].Ask(signal, OnReply);
                return --left > 0;
            }));

            void OnReply(Reply reply) => left = reply is Refused ? left : 0;
        }
    }

    private static JsonObject Charge(int? refundAttempts)
    {
        var refund = Call("", 200, ForBank(Bank.Refund));
        refund.Remove("id");
        if (refundAttempts is { } attempts) refund["retry"] = Formula.Fields(("max_attempts", attempts), ("backoff_ms", 200));
        refund["arguments"]!["value"]!["key"] = "$UNDO.key";
        refund["arguments"]!["value"]!["paid"] = "$OUTPUT[charge].n";
        var charge = Call("charge", 200, ForBank(Bank.Charge));
        charge["arguments"]!["value"]!["undone_if_unknown"] = false;
        charge["compensate"] = refund;
        return charge;
    }

    // The reader takes the value for the shape of the output, so it needs `n`.
    private static JsonObject ForBank(string act) =>
        Formula.Fields(("act", act), ("mood", ProbeTool.Steady), ("task", "charge"), ("run", "${{ $RUN.id }}"), ("n", 0));

    private static JsonObject Call(string id, int ms, JsonObject value) =>
        Formula.Fields(("id", id), ("tool", "builtin:delay"), ("arguments", Formula.Fields(("ms", ms), ("value", value))));
}
