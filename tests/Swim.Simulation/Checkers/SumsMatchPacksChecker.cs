namespace Swim.Simulation.Checkers;

/// <summary>
/// The digest of a bucket is that of its cells in memory together with those of its packs, and no pack that it names is damaged.
/// </summary>
internal sealed class SumsMatchPacksChecker : IChecker
{
    /// <inheritdoc/>
    public string Name => "SumsMatchPacks";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        var wrong =
            from node in cluster.UpNodes
            from bucket in node.Replica!.Held
            where bucket.Digest != node.Replica!.DigestOf(bucket.Number)
            select $"the digest of bucket {bucket.Number} on n{node.Index} is not that of its cells";
        var damaged =
            from node in cluster.UpNodes
            from file in node.RottenFiles
            select $"n{node.Index} still has the damaged file {file}";
        return wrong.Concat(damaged).FirstOrDefault();
    }
}
