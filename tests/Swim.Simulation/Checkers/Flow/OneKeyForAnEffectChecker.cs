using Swim.Core.Contract;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>The same task, element and round has one idempotency key, in whichever child it runs. No other has that key.</summary>
internal sealed class OneKeyForAnEffectChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    private readonly Dictionary<string, ulong> _keys = [];
    private readonly Dictionary<ulong, string> _effects = [];

    public override string Name => "OneKeyForAnEffect";

    protected override string? OfStart(StartTask task, FlowClaim claim)
    {
        var (key, effect) = (task.IdempotencyKey, claim.Effect);
        if (!_keys.TryAdd(effect, key) && _keys[effect] != key) return $"{effect} has two keys";
        return _effects.TryAdd(key, effect) || _effects[key] == effect ? null : $"{effect} has the key of {_effects[key]}";
    }
}
