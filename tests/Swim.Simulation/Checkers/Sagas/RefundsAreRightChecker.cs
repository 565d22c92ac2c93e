using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;
using Swim.Simulation.Sagas;

namespace Swim.Simulation.Checkers.Sagas;

/// <summary>
/// No charge is refunded twice, and a refund gets what its charge answered. Without a partition, a charge is not refunded
/// before one that used its output.
/// </summary>
internal sealed class RefundsAreRightChecker : IChecker, IObserver
{
    private readonly Simulator _cluster;
    private readonly Bank _bank;
    private readonly HashSet<ulong> _waived = [];

    // For each effect whose undo has begun, this has the successes that its planner knew of.
    private readonly Dictionary<ulong, HashSet<ulong>> _knownSuccesses = [];
    private string? _violation;

    public RefundsAreRightChecker(Simulator cluster, Bank bank)
    {
        (_cluster, _bank) = (cluster, bank);
        bank.Refunding += OnRefunding;
    }

    /// <inheritdoc/>
    public string Name => "RefundsAreRight";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) =>
        _violation ??= _bank.Payments.Values.Where(static payment => payment.Refunds.Count > 1)
            .Select(static payment => $"{payment} was refunded twice").FirstOrDefault();

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Effect) return;

        if (KindOf(cell) == EffectFactKind.Waived) _waived.Add(cell.Key.Subkey.B);
        if (KindOf(cell) != EffectFactKind.UndoStarted) return;

        var facts = Owners.Cells(_cluster.Nodes[node], cell.Key.Workflow)!.OfKind(CellKind.Effect);
        var successes = facts.Where(static fact => KindOf(fact) == EffectFactKind.Succeeded).Select(static fact => fact.Key.Subkey.B);
        _knownSuccesses[cell.Key.Subkey.B] = [.. successes];
    }

    private static EffectFactKind KindOf(Cell cell) => CellPayloads.Read(cell, EffectFact.Read).Kind;

    private void OnRefunding(Payment payment, JsonNode? paid)
    {
        if (payment.IsOnWorker) return;
        if (paid is null ? !payment.IsUndoneIfUnknown : !payment.Answers.Contains($"{paid}"))
            _violation ??= $"the refund of {payment} was given {paid?.ToString() ?? "no output"}";
        if (_bank.Payments.Values.Count(other => IsBeside(other, payment.Task)) != 1) return;
        var later = _bank.Payments.Values.FirstOrDefault(other => other.Workflow == payment.Workflow && other.After == payment.Task
            && other is { HasSucceeded: true, Refunds.Count: 0 } && !_waived.Contains(other.Key));
        if (later is null) return;
        var wasUnknown = later.Successes.TrueForAll(success => _cluster.Evidence.WasDisrupted(success.Attempt, _cluster.Elapsed))
            && _knownSuccesses.GetValueOrDefault(payment.Key)?.Contains(later.Key) == false;
        if (wasUnknown && _cluster.Excuses.Use(Excuse.EffectUnknown, later.Key)) return;

        var wasSplit = _cluster.Evidence.Diverged(payment.Run, Disruption.Partition);
        if (wasSplit && _cluster.Excuses.Use(Excuse.UndoneOutOfOrder, payment.Key)) return;
        _violation ??= $"{payment} was refunded before {later}";

        // With several, as in a loop, the names do not tell which one was used.
        bool IsBeside(Payment other, string task) => other.Workflow == payment.Workflow && other.Task == task;
    }
}
