using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>No entry stands twice in the log of an attempt, however often it was sent. For scenarios without partitions.</summary>
internal sealed class LogEntriesStandOnceChecker(Simulator simulator) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "LogEntriesStandOnce";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnReleased(SimAttempt attempt)
    {
        var command = new LogsCommand("", attempt.Id.Workflow, attempt.Assignment.Dispatch.TaskName, attempt.Id.Attempt, 0);
        foreach (var node in simulator.UpNodes)
        {
            if (node.Replica!.Find(command.Id) is not { Definition: not null } cells || LogViews.Of(cells, command) is not LogsShown log)
                continue;
            if (log.Entries.CountBy(static entry => entry.Text).FirstOrDefault(static same => same.Value > 1).Key is { } text)
                _violation ??= $"n{node.Index} has '{text}' twice in the log of {attempt.Id}";
        }
    }
}
