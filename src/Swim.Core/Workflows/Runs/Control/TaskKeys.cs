using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Computes the idempotency keys of tasks. In a child workflow, a key is derived from the path of tasks, rounds and loop elements that
/// leads to the task, and never from the child's ID. Two sides of a partition that loop over different lists therefore give the same
/// element the same key.
/// </summary>
internal static class TaskKeys
{
    public static ulong Of(WorkflowCells cells, int task, int generation) => cells.Lineage switch
    {
        // `Covers` is nonzero for a compensation. Its key depends only on the key of the task that it compensates. Otherwise two sides of a
        // partition that both roll back would, for example, refund twice.
        { Covers: not 0 } undo => StableHash.Of("undo", undo.Key),
        { } lineage => StableHash.Of(lineage.Key, NameHashOf(cells, task), (ulong)Generations.KeyGenerationOf(cells, task, generation)),
        _ => new AttemptId(cells.Id, task, Generations.KeyGenerationOf(cells, task, generation), 0, 0).IdempotencyKey,
    };

    /// <summary>Returns a hash that identifies a task within its tree, and that is the same in all rounds.</summary>
    public static ulong PathHashOf(WorkflowCells cells, int task) => StableHash.Of(cells.Lineage?.Path ?? 0, NameHashOf(cells, task));

    private static ulong NameHashOf(WorkflowCells cells, int task)
    {
        var scope = new ValueScope(cells, task);
        var element = cells.Definition!.Group?.Kind == GroupKind.Each
            ? (cells.Run!.Cache.ElementKeys ??= [.. ElementKeys(scope)]).ElementAtOrDefault(scope.Element)
            : (ulong)scope.Element;

        // `WrittenIdOf` is the task's ID as written in the document, without an element number.
        return StableHash.Of(cells.Definition.WrittenIdOf(task), element);
    }

    // An element's key combines the hash of its value with its position among equal values. If the elements are another child's results,
    // the input already holds their hashes.
    private static IEnumerable<ulong> ElementKeys(ValueScope scope)
    {
        var countByHash = new Dictionary<ulong, ulong>();
        foreach (var item in ValueNodes.Of(scope.Cells.Input ?? default).Items)
        {
            var hash = scope.Cells.Lineage!.Source != default
                && ulong.TryParse(item.Value, CultureInfo.InvariantCulture, out var storedHash)
                ? storedHash
                : FlowValueResolver.HashOf(item);
            yield return StableHash.Of(hash, countByHash[hash] = countByHash.GetValueOrDefault(hash) + 1);
        }
    }
}
