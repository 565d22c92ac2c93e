using System.Globalization;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>
/// The idempotency keys of tasks. In a child they come from the path of tasks, rounds and elements that leads there, never from the
/// child's ID: two sides of a partition with different lists give the same key to the same element.
/// </summary>
internal static class TaskKeys
{
    public static ulong Of(WorkflowCells cells, int task, int generation) => cells.Lineage switch
    {
        // Of the effect's key and nothing else, or two sides that both roll back would refund twice.
        { Covers: not 0 } undo => StableHash.Of("undo", undo.Key),
        { } lineage => StableHash.Of(lineage.Key, NameOf(cells, task), (ulong)Generations.OfKey(cells, task, generation)),
        _ => new AttemptId(cells.Id, task, Generations.OfKey(cells, task, generation), 0, 0).IdempotencyKey,
    };

    /// <summary>Names a task within its tree, the same in all rounds.</summary>
    public static ulong PathOf(WorkflowCells cells, int task) => StableHash.Of(cells.Lineage?.Path ?? 0, NameOf(cells, task));

    private static ulong NameOf(WorkflowCells cells, int task)
    {
        var scope = new ValueScope(cells, task);
        var element = cells.Definition!.Group?.Kind == GroupKind.Each
            ? (cells.Run!.Memory.ElementKeys ??= [.. ElementKeys(scope)]).ElementAtOrDefault(scope.Element)
            : (ulong)scope.Element;
        return StableHash.Of(cells.Definition.WrittenIdOf(task), element);
    }

    // An element's hash, and its number among equal ones.
    private static IEnumerable<ulong> ElementKeys(ValueScope scope)
    {
        var seen = new Dictionary<ulong, ulong>();
        foreach (var item in Values.Of(scope.Cells.Input ?? default).Items)
        {
            var hash = scope.Cells.Lineage!.Source != default && ulong.TryParse(item.Value, CultureInfo.InvariantCulture, out var named)
                ? named
                : FlowValues.HashOf(item);
            yield return StableHash.Of(hash, seen[hash] = seen.GetValueOrDefault(hash) + 1);
        }
    }
}
