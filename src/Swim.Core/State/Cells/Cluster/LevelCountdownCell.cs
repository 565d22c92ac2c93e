using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Reads and encodes the cell that counts the running time for which all members have supported a language level. The payload is
/// <c>[seconds]</c>.
/// </summary>
internal static class LevelCountdownCell
{
    public static CellKey KeyOf(int level) => new(SystemCells.Id, CellKind.LevelCountdown, new Subkey((ulong)level));

    public static byte[] Encode(TimeSpan counted) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(1);
        writer.Write((uint)counted.TotalSeconds);
    });

    /// <summary>
    /// Returns the counted time, or null if there is no cell. Older nodes store this kind of cell without validating it, so a malformed
    /// payload is tolerated, and counts as zero.
    /// </summary>
    public static TimeSpan? Read(CellStore store, int level)
    {
        var key = KeyOf(level);
        if (store.Find(Buckets.System)?.Find(key.Workflow)?.Find(key.Kind, key.Subkey) is not { } cell) return null;
        try
        {
            var reader = new MessagePackReader(cell.Payload);
            return TimeSpan.FromSeconds(reader.ReadArrayHeader() == 0 ? 0 : reader.ReadInt32() is > 0 and var seconds ? seconds : 0);
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return TimeSpan.Zero;
        }
    }
}
