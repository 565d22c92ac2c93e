using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Entities;
using Swim.Simulation.Flows;
using Swim.Simulation.Lies;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>
/// The code of a workflow method that sends bursts of messages. It waits for a burst, gives it up after a timeout, or doesn't wait at all.
/// It may fail, so that an operator retries it, and it may continue as a new run.
/// </summary>
internal sealed class SenderProgram(MethodInstance instance, JsonObject state) : IMethodCode
{
    private static readonly string[] Names = [EntityDocuments.Add, EntityDocuments.Work, EntityDocuments.Ask, EntityDocuments.Ask];

    private readonly Prng _prng = new(StableHash.Of(state.ToJsonString()));
    private readonly int _runsLeft = int.TryParse($"{state["runs_left"]}", out var left) ? left : 0;
    private readonly WorkflowId? _account = WorkflowId.TryParse($"{state["account"]}", out var id) ? id : null;
    private int _sent;

    private string Mark => $"{instance.DecisionId:x}";

    public static bool Runs(JsonObject state) => state.ContainsKey("runs_left");

    /// <summary>Makes the input of a run. Without <paramref name="account"/>, it addresses the opened account by its key.</summary>
    public static byte[] InputOf(string chain, int runsLeft, WorkflowId? account, string decision = "")
    {
        var state = Formula.Fields(("chain", chain), ("runs_left", runsLeft), ("account", $"{account}"), ("decision", decision));
        return CanonicalJson.Write(Formula.Fields(("entity", state)));
    }

    public IEnumerable<Func<bool>> Run()
    {
        for (var bursts = 1 + _prng.Next(3); bursts > 0; bursts--)
        {
            var delay = instance.Wait("", 1 + _prng.Next(4_000));
            yield return () => HasEnded(delay);
            List<int> steps = [.. Enumerable.Range(0, 1 + _prng.Next(4)).Select(_ => Send())];
            if (_prng.Chance(250)) continue;
            var timeout = _prng.Chance(300) ? instance.Wait("", EntityDocuments.DrawTimeoutMs(_prng)) : 0;
            yield return () => steps.TrueForAll(HasEnded) || HasEnded(timeout);
            foreach (var step in steps.Append(timeout)) instance.Cancel(step);

            // A manual retry makes a new decision, which usually succeeds.
            if (new Prng(instance.DecisionId).Chance(60))
                yield return End(new DecisionCommand(CommandKind.Fail) { Code = "BROKEN", Message = Mark });
        }

        if (_runsLeft > 0) instance.Continue(EntityDocuments.OfRun, InputOf($"{state["chain"]}", _runsLeft - 1, _account, Mark));
        yield return End(new DecisionCommand(CommandKind.Return) { Json = CanonicalJson.Write(Formula.Fields(("decision", Mark))) });
    }

    public IEnumerable<Func<bool>> CleanUp()
    {
        if (_prng.Chance(500)) Send();
        yield return End(new DecisionCommand(CommandKind.Cancelled));
    }

    private int Send()
    {
        var payload = Formula.Fields(("number", ++_sent), ("decision", Mark));
        if (_prng.Chance(150)) return MessageDocuments.Enqueue(instance, _prng, payload);
        var name = _prng.Pick(Names);
        var message = _prng.Chance(500) ? ToOpenedAccount(name) : ToImplicitAccount(name);
        var deadlineMs = name == EntityDocuments.Ask && _prng.Chance(500) ? instance.NowMs + EntityDocuments.DrawTimeoutMs(_prng) : 0;
        return instance.Send(message with { IsRequest = name == EntityDocuments.Ask }, payload, deadlineMs);
    }

    private OutgoingMessage ToOpenedAccount(string name) =>
        new(name, _account is null ? MessageDocuments.OpenedAccount : "") { Recipient = _account };

    // Each message has different arguments for the account, so the runs that they start are rivals.
    private OutgoingMessage ToImplicitAccount(string name) => new(name, MessageDocuments.ImplicitAccount)
    {
        Definition = EntityDocuments.OfRun,
        Input = MessageDocuments.AccountInput($"{Mark}-{_sent}"),
    };

    private bool HasEnded(int step) => instance.EndOf(step) is not null;

    private Func<bool> End(DecisionCommand end)
    {
        instance.Give(end);
        return static () => false;
    }
}
