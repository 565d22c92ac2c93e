using Swim.Simulation.Checkers;

namespace Swim.Simulation.Outside;

/// <summary>However often a handler runs, a service sees one idempotency key for each effect, and one effect for each key.</summary>
internal sealed class EffectKeysChecker(Transcript transcript) : IChecker
{
    private readonly Dictionary<string, HandlerCall> _byEffect = [];
    private readonly Dictionary<ulong, HandlerCall> _byKey = [];
    private string? _violation;
    private int _judged;

    public string Name => "EffectHasOneKey";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster)
    {
        while (_violation is null && _judged < transcript.Calls.Count) _violation = Judge(transcript.Calls[_judged++]);
        return _violation;
    }

    private string? Judge(HandlerCall call)
    {
        if (call.Effect is not { } effect) return null;
        _byEffect.TryAdd(effect, call);
        _byKey.TryAdd(call.Key, call);
        if (_byEffect[effect].Run != call.Run) return $"{effect} has the runs {_byEffect[effect].Run} and {call.Run}";
        if (_byEffect[effect].Key != call.Key) return $"{effect} of {call.Run} has two keys";
        return _byKey[call.Key].Effect == effect ? null : $"{effect} has the key of {_byKey[call.Key].Effect}";
    }
}
