using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>A worker is told to forget a result only once an owner has the end of its attempt.</summary>
internal sealed class ReleasedOnlyWhenStoredChecker(Simulator simulator) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "ReleasedOnlyWhenStored";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnReleased(SimAttempt attempt)
    {
        if (attempt.Result is not { Kind: AttemptOutcomeKind.Succeeded }) return;
        if (!simulator.Nodes.Any(node => node.LastReplica?.Find(attempt.Id.Workflow) is { } cells && HasEnd(cells, attempt.Id)))
            _violation ??= $"the result of {attempt.Id} was released at {simulator.Elapsed}, and no node has it";
    }

    private static bool HasEnd(WorkflowCells cells, AttemptId attempt) => cells.StatusOf(attempt.Task) is { Rank: > 0 };
}
