using Swim.Core.Crdt;

namespace Swim.Core.Cells;

/// <summary>
/// A set of cells of one bucket, and what its receiver has seen once it holds them. A push names the writes
/// <see cref="SeqFrom"/> to <see cref="SeqTo"/> of <see cref="Writer"/>: those without a cell of their own here were overwritten by
/// one that is, or by one in a frame that follows. A repair frame carries the sender's whole context instead. Idempotent; order does not matter.
/// </summary>
/// <param name="Bucket">Which bucket all cells belong to.</param>
/// <param name="Writer">Whose writes a push carries; 0 in a repair frame.</param>
/// <param name="SeqFrom">First write of a push.</param>
/// <param name="SeqTo">Last write of a push.</param>
/// <param name="Cells">Ascending by key.</param>
/// <param name="Context">All that the sender had seen; only in the last repair frame of an exchange.</param>
public sealed record DeltaFrame(int Bucket, ulong Writer, ulong SeqFrom, ulong SeqTo, IReadOnlyList<Cell> Cells, DotContext? Context)
{
    /// <summary>Cells in one frame: 512 KiB, or one cell more.</summary>
    public const int CellsBytesMax = 512 * 1024;

    // What a cell takes beside its payload, about.
    private const int CellBytes = 64;

    /// <summary>What a cell counts for in a frame.</summary>
    public static int BytesOf(Cell cell) => cell.Payload.Length + CellBytes;

    /// <summary>Cells of a repair exchange, with the context when they are the last.</summary>
    public static DeltaFrame Repair(int bucket, IReadOnlyList<Cell> cells, DotContext? context) => new(bucket, 0, 0, 0, cells, context);

    /// <summary>True when it tells of a write of <paramref name="writerId"/> with the number <paramref name="from"/> or a later one. A push is its writer's own; what repair gives may name anybody's writes.</summary>
    public bool Names(ulong writerId, ulong from) => Writer == 0
        ? Context?.Highest(writerId) >= from || Cells.Any(cell => cell.Dot.Writer == writerId && cell.Dot.Seq >= from)
        : Writer == writerId && SeqTo >= from;
}
