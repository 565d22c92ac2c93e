using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>
/// The code of an entity's run. It handles signals one at a time, with the same waits as the client library, and continues as a new run
/// after a few signals or seconds. Its replies and its successor's input name the decision that made them.
/// </summary>
internal class EntityProgram(MethodInstance instance, JsonObject state) : IMethodCode
{
    private readonly Prng _prng = new(StableHash.Of(state.ToJsonString()));
    private readonly int _failsPerMille = int.TryParse($"{state["fails"]}", out var perMille) ? Math.Clamp(perMille, 0, 1_000) : 0;
    private readonly List<(string Name, int Step)> _waits = [];
    private int _calls;

    protected MethodInstance Instance => instance;

    protected Prng Chance => _prng;

    protected string Mark => $"{instance.DecisionId:x}";

    // A manual retry makes a new decision, which usually succeeds.
    private bool FailsNow => new Prng(instance.DecisionId).Chance(_failsPerMille);

    public IEnumerable<Func<bool>> Run()
    {
        var deadlineMs = instance.NowMs + 1_000 + _prng.Next(9_000);

        // The run may continue while this step is still running.
        if (_prng.Chance(150)) Call(MethodDocuments.Work, msMax: 3_000);
        for (var left = 1 + _prng.Next(5); left > 0; left--)
        {
            OpenWaits(deadlineMs);
            yield return () => _waits.Exists(wait => HasEnded(wait.Step));
            if (FailsNow && instance.DecisionId % 4 != 0) yield return Fail();
            var (name, step) = _waits.Find(wait => HasEnded(wait.Step));
            _waits.Remove((name, step));
            if (instance.EndOf(step)!.Kind != InputKind.Event) break;
            foreach (var condition in Handle(name, step)) yield return condition;

            // This failure may share its decision with a reply.
            if (FailsNow) yield return Fail();
        }

        yield return Continue();
    }

    /// <summary>Some runs ignore the cancellation and try to continue, which the node must prevent.</summary>
    public IEnumerable<Func<bool>> CleanUp()
    {
        if (_prng.Chance(300)) yield return CallAndWait(MethodDocuments.Work);
        yield return _prng.Chance(500) ? Continue() : End(new DecisionCommand(CommandKind.Cancelled));
    }

    protected virtual IEnumerable<Func<bool>> Handle(string name, int wait)
    {
        if (name == EntityDocuments.Close) yield return Return();
        if (name == EntityDocuments.Work || (name == EntityDocuments.Ask && _prng.Chance(300)))
            yield return CallAndWait(_prng.Chance(150) ? MethodDocuments.Charge : MethodDocuments.Work);
        if (name != EntityDocuments.Ask) yield break;
        var reply = new DecisionCommand(CommandKind.Reply, wait);
        instance.Give(_prng.Chance(200) ? reply with { Code = "DECLINED", Message = Mark } : reply with { Json = MarkAsJson() });
    }

    protected Func<bool> CallAndWait(string tool, int request = 0)
    {
        CancelWaits();
        var step = Call(tool, msMax: 500, request);
        return () => HasEnded(step);
    }

    protected JsonObject NextArguments(int msMax) => Formula.Fields(("number", ++_calls), ("decision", Mark), ("ms", _prng.Next(msMax)));

    protected byte[] MarkAsJson() => CanonicalJson.Write(Formula.Fields(("decision", Mark)));

    private void OpenWaits(long deadlineMs)
    {
        foreach (var name in EntityDocuments.HandledNames.Where(name => !_waits.Exists(wait => wait.Name == name)))
            _waits.Add((name, instance.WaitUntil(name, deadlineMs)));
    }

    private void CancelWaits()
    {
        foreach (var (_, step) in _waits) instance.Cancel(step);
        _waits.Clear();
    }

    private bool HasEnded(int step) => instance.EndOf(step) is not null;

    private int Call(string tool, int msMax, int request = 0) => instance.Call(new Callee(tool), NextArguments(msMax), request: request);

    private Func<bool> Continue()
    {
        CancelWaits();
        var chain = $"{state["chain"]}";
        var isFollowed = chain.StartsWith(EntityDocuments.FollowedPrefix, StringComparison.Ordinal);
        instance.Continue(EntityDocuments.OfRun, EntityDocuments.InputOf(chain, _failsPerMille, Mark), isFollowed);
        return Return();
    }

    private Func<bool> Return() => End(new DecisionCommand(CommandKind.Return) { Json = MarkAsJson() });

    private Func<bool> Fail() => End(new DecisionCommand(CommandKind.Fail) { Code = "BROKEN", Message = Mark });

    private Func<bool> End(DecisionCommand end)
    {
        instance.Give(end);
        return static () => false;
    }
}
