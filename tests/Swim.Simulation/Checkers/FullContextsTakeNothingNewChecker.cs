using MessagePack;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>No node begins an entry in a full context with a workflow that is new. Kept by following the logs of all nodes.</summary>
internal sealed class FullContextsTakeNothingNewChecker(Simulator cluster) : IChecker, IObserver
{
    // As of the record before.
    private readonly Dictionary<(int Node, int Bucket), int> _writers = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "FullContextsTakeNothingNew";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        reader.ReadArrayHeader();
        var writer = reader.ReadUInt64();
        var now = (cluster.Nodes[node].Replica?.Held ?? []).ToDictionary(static bucket => bucket.Number, static bucket => bucket.Context.WriterCount);
        for (var left = reader.ReadArrayHeader(); left > 0; left--)
        {
            var frame = DeltaFrameCodec.Read(ref reader);
            var begins = frame.Writer == writer && frame.SeqFrom == 1 && frame.Cells.Any(static cell => cell.Key.Kind == CellKind.Definition);
            var before = _writers.GetValueOrDefault((node, frame.Bucket));
            if (begins && before >= cluster.World.WritersLimit && now.GetValueOrDefault(frame.Bucket) > before)
                _violation ??= $"n{node} begins to write in bucket {frame.Bucket} with new work, and {before} do already";
        }

        foreach (var (bucket, count) in now) _writers[(node, bucket)] = count;
    }
}
