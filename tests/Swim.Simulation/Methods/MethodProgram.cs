using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Methods;

/// <summary>
/// The code of a generated method. Each <c>yield</c> awaits a condition. Calls, statuses and ends name the decision that has made them,
/// so whoever sees one knows that this decision was carried out.
/// </summary>
internal sealed class MethodProgram(MethodInstance instance, string order, IReadOnlyList<Statement> statements) : IMethodCode
{
    private const int CallMsMax = 400;

    private readonly Prng _prng = new(StableHash.Of(order));
    private int _calls;
    private ulong _memory;

    private string Mark => $"{instance.DecisionId:x}";

    public static MethodProgram Read(MethodInstance instance, ReadOnlyMemory<byte> arguments)
    {
        var fields = MethodJson.Read(arguments);
        if (fields["call"] is JsonObject call) fields = call;
        var statements = $"{fields["program"]}".Split(' ').Select(static word =>
            Enum.TryParse<Statement>(word, out var statement) ? statement : throw new InvalidDataException("the arguments are no program"));
        var name = fields["number"] is { } number ? $"{fields["order"]}/{number}" : $"{fields["order"]}";
        return new MethodProgram(instance, name, [.. statements]);
    }

    public IEnumerable<Func<bool>> Run()
    {
        foreach (var (statement, body) in Programs.Split(statements))
        {
            foreach (var condition in Run(statement, body)) yield return condition;
            instance.Give(Marked(CommandKind.Status));
        }

        yield return End(Marked(CommandKind.Return));
    }

    /// <summary>Runs after a cancel. Some methods swallow it, and succeed.</summary>
    public IEnumerable<Func<bool>> CleanUp()
    {
        if (_prng.Chance(600)) yield return All(Call(MethodDocuments.Work));
        yield return End(_prng.Chance(150) ? Marked(CommandKind.Return) : new DecisionCommand(CommandKind.Cancelled));
    }

    private IEnumerable<Func<bool>> Run(Statement statement, List<Statement> body) => statement switch
    {
        Statement.Charge => Charge(),
        Statement.Race => Race(Call(MethodDocuments.Charge, msMax: 2_000), instance.Wait("", 1 + _prng.Next(1_500))),
        Statement.OpenRace => OpenRace(Call(MethodDocuments.Charge), instance.Wait("", 1 + _prng.Next(300))),
        Statement.Abandon => AtOnce(() => Call(MethodDocuments.Charge, msMax: 3_000)),
        Statement.Ship => [All(Call(MethodDocuments.Ship, msMax: 1_500))],
        Statement.FanOut => [All([.. Enumerable.Range(0, 2 + _prng.Next(4)).Select(_ => Call(AnyTool()))])],
        Statement.Repeat => Enumerable.Range(0, 2)
            .Select(_ => All(instance.Call(new Callee(MethodDocuments.Work), Formula.Fields(("order", order))))),
        Statement.Listen => [All(instance.Wait(MethodDocuments.Approval, 1 + _prng.Next(8_000)))],
        Statement.ListenBriefly => Race(instance.Wait(MethodDocuments.Approval, 0), Call(MethodDocuments.Work, msMax: 2_000)),
        Statement.AwaitApproval => [All(instance.Wait(MethodDocuments.Approval, 0))],
        Statement.Auction => Auction(instance.NowMs + _prng.Next(3_000)),
        Statement.LateRace => LateRace(instance.NowMs + _prng.Next(3_000)),
        Statement.Discard => Discard(instance.Wait(MethodDocuments.Approval, 1 + _prng.Next(2_000))),
        Statement.Drain => Drain(),
        Statement.Sleep => [All(instance.Wait("", 1 + _prng.Next(4_000)))],
        Statement.Catch => [All(Call(MethodDocuments.Work, MethodHandlers.Fails))],
        Statement.Retract => AtOnce(() => instance.Cancel(Call(MethodDocuments.Charge, MethodHandlers.Retracted))),
        Statement.Throw => AtOnce(() => instance.HasMetBug = true),
        Statement.Stumble => Require(Call(MethodDocuments.Work, MethodHandlers.Stumbles)),
        Statement.Flow => [All(CallFlow(_prng.Chance(500), _prng.Chance(400) ? MethodHandlers.Fails : ""))],
        Statement.UndoableFlow => Require(CallFlow(hasUndo: true, SimWorker.IgnoresToken)),
        Statement.StumblingFlow => Require(CallFlow(_prng.Chance(300), MethodHandlers.Stumbles)),
        Statement.RacedFlow => Race(CallFlow(_prng.Chance(600)), instance.Wait("", 1 + _prng.Next(800))),
        Statement.Child or Statement.UndoableChild => Require(CallChild(body, statement == Statement.UndoableChild)),
        Statement.CaughtChild => [All(CallChild(body, _prng.Chance(400), _prng.Chance(300)))],
        Statement.RacedChild => Race(CallChild(body, _prng.Chance(600)), instance.Wait("", 1 + _prng.Next(2_500))),
        _ => [Fail(0)],
    };

    private static Func<bool>[] AtOnce(Action act)
    {
        act();
        return [];
    }

    private string AnyTool() => _prng.Chance(300) ? MethodDocuments.Charge : MethodDocuments.Work;

    private IEnumerable<Func<bool>> Charge()
    {
        yield return All(Call(MethodDocuments.Work));
        foreach (var condition in Require(Call(MethodDocuments.Charge))) yield return condition;
    }

    private IEnumerable<Func<bool>> Auction(long closesMs)
    {
        int wait;
        do
        {
            yield return All(instance.Wait("", 1 + _prng.Next(2_000)));
            yield return All(wait = instance.WaitUntil(MethodDocuments.Approval, closesMs));
        }
        while (HasEvent(wait));
    }

    private IEnumerable<Func<bool>> LateRace(long closesMs)
    {
        yield return All(instance.Wait("", 1 + _prng.Next(4_000)));
        var timer = instance.WaitUntil("", closesMs);
        while (!HasEnded(timer))
        {
            var wait = instance.Wait(MethodDocuments.Approval, 0);
            yield return () => HasEnded(wait) || HasEnded(timer);
            instance.Cancel(wait);
        }
    }

    private IEnumerable<Func<bool>> Discard(int wait)
    {
        yield return All(wait);
        if (HasEvent(wait)) instance.Give(new DecisionCommand(CommandKind.Cancel, wait));
    }

    private IEnumerable<Func<bool>> Drain()
    {
        int poll;
        do
        {
            yield return All(poll = instance.WaitUntil(MethodDocuments.Approval, instance.NowMs, isPoll: true));
        }
        while (HasEvent(poll));
    }

    private bool HasEvent(int wait) => instance.EndOf(wait)!.Kind == InputKind.Event;

    private IEnumerable<Func<bool>> Require(int step)
    {
        yield return All(step);
        if (instance.EndOf(step)!.Kind == InputKind.Failed) yield return Fail(step);
    }

    private IEnumerable<Func<bool>> Race(int one, int other)
    {
        yield return () => HasEnded(one) || HasEnded(other);
        instance.Cancel(one);
        instance.Cancel(other);
    }

    private IEnumerable<Func<bool>> OpenRace(int charge, int timer)
    {
        yield return () => HasEnded(charge) || HasEnded(timer);
        if (!HasEnded(charge)) instance.Losers.Add(charge);
    }

    private Func<bool> All(params int[] steps) => () => Array.TrueForAll(steps, HasEnded);

    // Whatever the code has seen goes into the arguments of its later calls.
    private bool HasEnded(int step)
    {
        if (instance.EndOf(step) is not { } end) return false;
        _memory = StableHash.Of(end.Json.Span, _memory + (ulong)step);
        return true;
    }

    private int CallFlow(bool hasUndo, string manner = "") => Call(new Callee(MethodDocuments.Flow, hasUndo), [], manner, CallMsMax);

    private int CallChild(List<Statement> body, bool hasUndo, bool hasTimeout = false) =>
        Call(new Callee(MethodDocuments.Method, hasUndo, hasTimeout), body, "", CallMsMax);

    private int Call(string tool, string manner = "", int msMax = CallMsMax) => Call(new Callee(tool), [], manner, msMax);

    private int Call(Callee callee, List<Statement> body, string manner, int msMax) => instance.Call(
        callee,
        Formula.Fields(
            ("order", order),
            ("program", string.Join(' ', body)),
            ("undo", callee.HasUndo),
            ("number", ++_calls),
            ("decision", Mark),
            ("now", instance.NowMs),
            ("seen", $"{_memory:x}"),
            ("ms", _prng.Chance(300) ? 0 : _prng.Next(msMax)),
            ("manner", manner.Length == 0 && _prng.Chance(300) ? SimWorker.IgnoresToken : manner)),
        waitsForStop: callee.Name is not (MethodDocuments.Method or MethodDocuments.Flow) && StableHash.Of(order, (ulong)_calls) % 3 == 0,
        cleansUpInBackground: StableHash.Of(order, (ulong)_calls) % 3 == 1);

    private DecisionCommand Marked(CommandKind kind) => new(kind) { Json = CanonicalJson.Write(Formula.Fields(("decision", Mark))) };

    private Func<bool> Fail(int step) => End(new DecisionCommand(CommandKind.Fail, step) { Code = "DECLINED", Message = Mark });

    private Func<bool> End(DecisionCommand end)
    {
        instance.Give(end);
        return static () => false;
    }
}
