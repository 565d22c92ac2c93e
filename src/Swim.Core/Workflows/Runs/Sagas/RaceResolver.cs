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
internal sealed class RaceResolver(WorkflowCells root)
{
    private readonly Dictionary<WorkflowId, (HashSet<int> Ever, HashSet<int> Now)> _winnersByRace = [];

    public static bool HasRaces(WorkflowCells root) => root.MayHave(CellKind.RaceWinner) && root.OfKind(CellKind.RaceWinner).Any();

    public static CellKey WinnerKeyOf(WorkflowCells race, int element) =>
        new(race.RootId, CellKind.RaceWinner, new Subkey(race.Id.Place, race.Id.Content, (ulong)element));

    /// <summary>
    /// Returns a hash of the element in which the effect has lost, or null if it hasn't. If both sides of a partition have started a child
    /// for the race, the effect must have lost in each.
    /// </summary>
    public ulong? FindLostElement(Effect effect) =>
        effect.Attempts.All(attempt => FindLostElement(attempt) is not null) ? FindLostElement(effect.Source!) : null;

    /// <summary>Returns true if the effect's element has ever won, on any side of a partition.</summary>
    public bool HasWon(Effect effect) => effect.Attempts.Any(attempt => RacesOf(attempt).ToList() is [_, ..] races
        && races.TrueForAll(entry => WinnersOf(entry.Race).Ever.Contains(entry.Element)));

    /// <summary>Returns true if the effect's element has won, but the race's output now comes from other elements.</summary>
    public bool IsReplacedWinner(Effect effect) =>
        effect.Attempts.Where(attempt => root.FindRelative(attempt.Workflow)?.IsInCurrentTree == true).ToList() is [_, ..] current
        && current.TrueForAll(attempt => RacesOf(attempt).Any(entry => !WinnersOf(entry.Race).Now.Contains(entry.Element)))
        && HasWon(effect);

    // Of nested races, the outermost counts, so that all effects of its element are compensated in reverse order.
    private ulong? FindLostElement(AttemptFact attempt) => RacesOf(attempt)
        .Where(entry => !WinnersOf(entry.Race).Ever.Contains(entry.Element))
        .Select(static entry => (ulong?)StableHash.Of(entry.Race.Id.Place, entry.Race.Id.Content, (ulong)entry.Element)).LastOrDefault();

    // Returns the decided races that contain the attempt, innermost first.
    private IEnumerable<(WorkflowCells Race, int Element)> RacesOf(AttemptFact attempt)
    {
        var task = attempt.Task;
        for (var cells = root.FindRelative(attempt.Workflow); cells is { Lineage: { } lineage, Definition: { } body }; cells = cells.Parent)
        {
            if (body.Group?.Completion.EndsEarly == true && WinnersOf(cells).Now.Count > 0)
                yield return (cells, task / body.TasksPerElement);
            task = lineage.Task;
        }
    }

    private (HashSet<int> Ever, HashSet<int> Now) WinnersOf(WorkflowCells race)
    {
        if (_winnersByRace.TryGetValue(race.Id, out var known)) return known;
        var first = WinnerKeyOf(race, 0).Subkey;
        HashSet<int> stored =
        [
            .. root.CellsFrom(CellKind.RaceWinner, first).Select(static cell => cell.Key.Subkey)
                .TakeWhile(key => (key.A, key.B) == (first.A, first.B)).Select(static key => (int)key.C),
        ];
        if (stored.Count == 0) return _winnersByRace[race.Id] = ([], []);
        root.OwningBucket!.Budget.Spend((long)race.Definition!.Tasks.Count * TurnBudget.ItemCost);
        var current = new ChildEvaluator(race).FindWinners();
        return _winnersByRace[race.Id] = ([.. stored, .. current], [.. current]);
    }
}
