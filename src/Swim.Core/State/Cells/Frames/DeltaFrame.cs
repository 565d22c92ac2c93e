namespace Swim.Core.State;

/// <summary>
/// A batch of cells of one bucket, which is the unit in which cells are replicated and logged. It also tells the receiver which writes it
/// has seen once it has merged the cells. Merging a frame is idempotent, and the order of frames doesn't matter.
/// </summary>
/// <remarks>
/// A push frame covers the writes <see cref="SeqFrom"/> through <see cref="SeqTo"/> of one <see cref="Writer"/>. A write in that range that
/// has no cell in the frame was overwritten by a later write, in this frame or a following one. A repair frame can have cells of any
/// writers, and carries the sender's whole causal context instead of a range.
/// </remarks>
/// <param name="Bucket">The bucket to which all cells belong.</param>
/// <param name="Writer">The writer ID of a push, or 0 in a repair frame.</param>
/// <param name="SeqFrom">The sequence number of a push's first write.</param>
/// <param name="SeqTo">The sequence number of a push's last write.</param>
/// <param name="Cells">The cells, sorted by key.</param>
/// <param name="Context">All writes that the sender had seen. Only the last frame of a repair exchange has a context.</param>
internal sealed record DeltaFrame(int Bucket, ulong Writer, ulong SeqFrom, ulong SeqTo, IReadOnlyList<Cell> Cells, DotContext? Context)
{
    /// <summary>The size at which a frame is full: 512 KiB. The last cell can exceed it.</summary>
    public const int CellsBytesMax = 512 * 1024;

    // The approximate size of a cell without its payload.
    private const int CellOverheadBytes = 64;

    /// <summary>Returns the size that a cell counts toward <see cref="CellsBytesMax"/>.</summary>
    public static int BytesOf(Cell cell) => cell.Payload.Length + CellOverheadBytes;

    /// <summary>Creates a repair frame. Pass the context only with the last cells of an exchange.</summary>
    public static DeltaFrame Repair(int bucket, IReadOnlyList<Cell> cells, DotContext? context) => new(bucket, 0, 0, 0, cells, context);

    /// <summary>
    /// Returns true if the frame mentions a write of <paramref name="writerId"/> whose sequence number is at least <paramref name="from"/>.
    /// A push mentions only its own writer, whereas a repair frame can mention any writer.
    /// </summary>
    public bool Names(ulong writerId, ulong from) => Writer == 0
        ? Context?.Highest(writerId) >= from || Cells.Any(cell => cell.Dot.Writer == writerId && cell.Dot.Seq >= from)
        : Writer == writerId && SeqTo >= from;
}
