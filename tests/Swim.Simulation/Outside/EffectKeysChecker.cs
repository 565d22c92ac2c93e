using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Outside;

/// <summary>However often a handler runs, a service sees one idempotency key for each effect, and one effect for each key.</summary>
internal sealed class EffectKeysChecker(IReadOnlyList<HandlerCall> calls) : IChecker, IObserver
{
    private readonly Dictionary<string, HandlerCall> _byEffect = [];
    private readonly Dictionary<ulong, HandlerCall> _byKey = [];
    private readonly Dictionary<(WorkflowId Workflow, int Task, int Generation), ulong> _byTask = [];
    private string? _violation;
    private int _judged;

    public string Name => "EffectHasOneKey";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster)
    {
        while (_violation is null && _judged < calls.Count) _violation = Judge(calls[_judged++]);
        return _violation;
    }

    public void OnTaskStarted(int node, StartTask task) => OnStarted(task.Attempt, task.IdempotencyKey);

    public void OnAssigned(SimAttempt attempt)
    {
        if (attempt.Assignment.Dispatch is { ForWorker.Decide: null } given)
            OnStarted(attempt.Id, given.Call?.IdempotencyKey ?? attempt.Id.IdempotencyKey);
    }

    // This covers the tasks whose arguments name no effect.
    private void OnStarted(AttemptId attempt, ulong key)
    {
        var task = (attempt.Workflow, attempt.Task, attempt.Generation);
        if (!_byTask.TryAdd(task, key) && _byTask[task] != key) _violation ??= $"task {attempt.Task} of {attempt.Workflow} has two keys";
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
