using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the effects that have lost a race. A race is a loop or a group whose completion rule stops the remaining elements, and it is
/// judged only if a <c>RaceWinner</c> cell is stored for it. An instance caches what it reads, so use it for one planning pass only.
/// </summary>
/// <remarks>
/// Each side of a partition can have its own winner, and may have used that result. An element that has ever won is therefore no loser.
/// </remarks>
internal sealed class RaceJudge(WorkflowCells root)
{
    private readonly Dictionary<WorkflowId, HashSet<int>> _winnersByRace = [];

    public static bool HasRaces(WorkflowCells root) => root.MayHave(CellKind.RaceWinner) && root.OfKind(CellKind.RaceWinner).Any();

    public static CellKey WinnerKeyOf(WorkflowCells race, int element) =>
        new(race.RootId, CellKind.RaceWinner, new Subkey(race.Id.Place, race.Id.Content, (ulong)element));

    /// <summary>
    /// Returns a hash of the element in which the effect has lost, or null if it hasn't. If both sides of a partition have started a child
    /// for the race, the effect must have lost in each.
    /// </summary>
    public ulong? FindLostElement(Effect effect) =>
        effect.Attempts.All(attempt => FindLostElement(attempt) is not null) ? FindLostElement(effect.Source!) : null;

    // Of nested races, the outermost counts, so that all effects of its element are compensated in reverse order.
    private ulong? FindLostElement(AttemptFact attempt)
    {
        var (lost, task) = ((ulong?)null, attempt.Task);
        for (var cells = root.FindRelative(attempt.Workflow); cells is { Lineage: { } lineage, Definition: { } body }; cells = cells.Parent)
        {
            var element = task / body.TasksPerElement;
            if (body.Group?.Completion.EndsEarly == true && WinnersOf(cells) is { Count: > 0 } winners && !winners.Contains(element))
                lost = StableHash.Of(cells.Id.Place, cells.Id.Content, (ulong)element);
            task = lineage.Task;
        }

        return lost;
    }

    private HashSet<int> WinnersOf(WorkflowCells race)
    {
        if (_winnersByRace.TryGetValue(race.Id, out var known)) return known;
        var first = WinnerKeyOf(race, 0).Subkey;
        HashSet<int> stored =
        [
            .. root.CellsFrom(CellKind.RaceWinner, first).Select(static cell => cell.Key.Subkey)
                .TakeWhile(key => (key.A, key.B) == (first.A, first.B)).Select(static key => (int)key.C),
        ];
        if (stored.Count == 0) return _winnersByRace[race.Id] = [];
        root.OwningBucket!.Budget.Spend((long)race.Definition!.Tasks.Count * TurnBudget.ItemCost);
        var current = new ChildEvaluator(race).FindWinners();
        return _winnersByRace[race.Id] = current.Count == 0 ? [] : [.. stored, .. current];
    }
}
