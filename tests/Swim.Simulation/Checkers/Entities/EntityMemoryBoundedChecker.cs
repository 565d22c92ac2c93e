using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>
/// An entity's memory doesn't grow with the number of its sealed runs. No node indexes a run that has left its memory, and no run
/// collects links. After the heal, the finished runs that remain in memory are too few for a history file.
/// </summary>
internal sealed class EntityMemoryBoundedChecker(IReadOnlyList<Entity> entities) : IChecker, IWatcher
{
    // A first run links to the next run and to the newest one.
    private const int LinksMax = 2;

    private string? _violation;

    public string Name => "EntityMemoryBounded";

    public bool IsEventual => _violation is null;

    public void Look(Simulator cluster) => _violation ??= FindOnNodes(cluster, OfReferences);

    public string? FindViolation(Simulator cluster) => _violation ?? (cluster.World.Archiving is { } sealing
        ? FindOnNodes(
            cluster, (entity, bucket) => OfFinishedRuns(cluster, entity, bucket, Math.Max(sealing.BatchBytes, sealing.BeginBytes ?? 0)))
        : null);

    private static ulong PlaceOf(Entity entity) => WorkflowId.PlaceOf(Caller.Namespace, entity.Key);

    private static Bucket? BucketOf(Entity entity, SimNode node) => node.Replica!.FindInMemory(Buckets.BucketOf(PlaceOf(entity)));

    private static IEnumerable<WorkflowCells> InMemory(Entity entity, Bucket bucket) =>
        entity.Runs.Select(run => bucket.Find(run.Id)).OfType<WorkflowCells>();

    private static string? OfReferences(Entity entity, Bucket bucket)
    {
        var stale = bucket.ReusableKeys?.Of(PlaceOf(entity)).Count(id => bucket.Find(id) is null);
        if (stale > 0) return $"indexes {stale} runs that are not in memory";
        return InMemory(entity, bucket).Any(static run => run.OfKind(CellKind.Successor).Count() > LinksMax) ? "collects links" : null;
    }

    // A run that was loaded for a read leaves the memory again by itself.
    private static string? OfFinishedRuns(Simulator cluster, Entity entity, Bucket bucket, long fileBytes)
    {
        var continued = entity.Runs.Where(static run => run.Successors.Count > 0).Select(run => bucket.Find(run.Id));
        var unsealed = continued.OfType<WorkflowCells>().Where(run => !bucket.IsLoaded(run.Id.Place)).ToList();
        var bytes = unsealed.Sum(static run => run.MemoryBytes);
        if (bytes <= fileBytes) return null;
        var stuckBytes = unsealed.Where(run => IsBeyondLostWrites(cluster, run, bucket)).Sum(static run => run.MemoryBytes);
        if (bytes - stuckBytes <= fileBytes && cluster.Excuses.Use(Excuse.GapNeverCloses, entity.Key)) return null;
        return $"keeps {unsealed.Count} finished runs with {bytes} bytes in memory";
    }

    // Cells beyond a gap aren't archived. The gap is permanent if no node has the missing write, because its disk was damaged, wiped or
    // removed. No node may then use that writer ID anymore, so that later runs are archived again.
    private static bool IsBeyondLostWrites(Simulator cluster, WorkflowCells run, Bucket bucket) => run.All.Any(cell =>
        new Dot(cell.Dot.Writer, bucket.Context.SeenUpTo(cell.Dot.Writer) + 1) is var missing && cell.Dot.Seq > missing.Seq
        && cluster.UpNodes.All(node =>
            node.Replica!.Writer != missing.Writer && node.Replica.FindInMemory(bucket.Number)?.Context.Contains(missing) != true));

    private string? FindOnNodes(Simulator cluster, Func<Entity, Bucket, string?> check) => (
        from node in cluster.UpNodes
        from entity in entities
        let wrong = BucketOf(entity, node) is { } bucket ? check(entity, bucket) : null
        where wrong is not null
        select $"for {entity}, n{node.Index} {wrong}").FirstOrDefault();
}
