using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Once everybody is back and a grace has passed no context has an entry of a writer id that was given up, unless a cell there names it: none of which
/// there is a later one in any bucket of any node.
/// </summary>
internal sealed class WritersBoundedChecker : IChecker
{
    /// <inheritdoc/>
    public string Name => "WritersBounded";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        var newest = cluster.UpNodes.SelectMany(static node => node.Replica!.Held).SelectMany(static bucket => bucket.Context.Writers)
            .GroupBy(WriterId.FamilyOf).ToDictionary(static family => family.Key, static family => family.Max());
        foreach (var node in cluster.UpNodes)
        {
            foreach (var bucket in node.Replica!.Held)
            {
                var named = bucket.ReferencedWriters();
                var idle = bucket.Context.Writers.Distinct().Where(writer => writer < newest[WriterId.FamilyOf(writer)] && !named.Contains(writer)).ToList();
                if (idle.Count > 0) return $"the context of bucket {bucket.Number} on n{node.Index} has {idle.Count} entries that were given up and no cell names, one of {idle[0]:x}";
            }
        }

        return null;
    }
}
