using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Lies;

/// <summary>False facts about effects, undos and verdicts, mostly of effects that exist.</summary>
internal sealed class SagaLies(Prng prng, WorkflowCells cells, IReadOnlyList<WorkflowCells> all)
{
    private readonly WorkflowCells _root = cells.OwningBucket!.Find(cells.RootId) ?? cells;

    public IEnumerable<Lie> Draw()
    {
        var facts = _root.OfKind(CellKind.Effect).ToList();
        var known = facts.Count > 0 && prng.Chance(850) ? prng.Pick(facts) : null;
        var effect = known?.Key.Subkey ?? new Subkey(prng.Chance(500) ? 0 : prng.Number(), prng.Number());
        var attempt = (known is null ? null : CellPayloads.Read(known, EffectFact.Read)) as AttemptFact;
        return prng.Next(8) switch
        {
            0 => [Of(CellKind.SagaVerdict, new Subkey(effect.A, (ulong)prng.Next(2)), SagaVerdictCodec.Encode((SagaVerdict)prng.Next(3)))],
            1 => [Of(CellKind.RollbackBegun, new Subkey(effect.A, prng.Number()), CellPayloads.Empty)],
            2 => [FactOf(effect with { B = prng.NextUInt64() }, Attempt(attempt))],
            3 or 4 => [FactOf(effect, Attempt(attempt))],
            _ => [FactOf(effect, Undo())],
        };
    }

    private Lie Of(CellKind kind, Subkey subkey, byte[] payload) => new(new CellKey(_root.Id, kind, subkey), payload);

    private Lie FactOf(Subkey effect, EffectFact fact)
    {
        var payload = fact.Encode();
        return Of(CellKind.Effect, effect with { C = prng.Chance(800) ? StableHash.Of(payload) : effect.C }, payload);
    }

    private AttemptFact Attempt(AttemptFact? known)
    {
        var kind = prng.Chance(600) ? EffectFactKind.Succeeded : EffectFactKind.Claimed;
        var fact = (known ?? new AttemptFact(kind, cells.Id, prng.Next(4), 0, prng.Number())) with { Kind = kind };
        return prng.Next(6) switch
        {
            0 => fact with { Workflow = prng.Pick(all).Id },
            1 => fact with { Task = prng.CountNear(fact.Task) },
            2 => fact with { Generation = prng.CountNear(fact.Generation) },
            3 => fact with { SagaChild = prng.Pick(all).Id },
            4 => fact with { Output = Blob.Of(System.Text.Encoding.UTF8.GetBytes(prng.Text())) },
            _ => fact with { IsUndoneIfUnknown = true },
        };
    }

    private UndoFact Undo()
    {
        var kind = prng.Chance(400) ? EffectFactKind.UndoStarted : (EffectFactKind)(3 + prng.Next(6));
        return new UndoFact(kind, prng.Chance(800) ? UndoFact.CoversSuccess : prng.Number(), prng.CountNear(1), prng.Pick(all).Id);
    }
}
