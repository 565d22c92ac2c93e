using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that replaces the records of a task's older attempts in one generation, and keeps their counts. It covers the
/// attempts from the second up to <paramref name="Last"/>. Every replica removes the covered cells, and ignores any that arrive later.
/// </summary>
/// <remarks>
/// <para>
/// Whether a cell is covered depends only on its key, and the cell with the highest <paramref name="Last"/> wins a merge. Replicas that
/// have received the same cells, in any order, therefore keep the same ones.
/// </para>
/// <para>
/// The cell at <see cref="RoundsSubkeyOf"/> covers whole generations instead, for the rounds of <c>until</c>. It numbers them from 1, like
/// attempts, and has no counts. It also covers their own cells of this kind, and everything that those cover.
/// </para>
/// </remarks>
/// <param name="Last">The number of the last attempt that was dropped.</param>
internal sealed record DroppedAttempts(int Last)
{
    /// <summary>The first attempt that can be dropped.</summary>
    public const int First = 2;

    /// <summary>The number of <see cref="Crashes"/> that are kept. That is far more than it takes to poison a task.</summary>
    public const int CrashesMax = 32;

    private const int Fields = 6;

    /// <summary>The value for a generation of which nothing has been dropped.</summary>
    public static readonly DroppedAttempts None = new(First - 1);

    public int Count => Last - First + 1;

    /// <summary>The attempts that count toward the retry limit.</summary>
    public int Failures { get; init; }

    public int Snoozes { get; init; }

    /// <summary>The attempts that were lost or interrupted, including the <see cref="Preemptions"/>.</summary>
    public int Losses { get; init; }

    public int Preemptions { get; init; }

    /// <summary>The latest losses that the task may have caused, oldest first.</summary>
    public IReadOnlyList<CrashLoss> Crashes { get; init; } = [];

    // The kinds of cell that are dropped with an attempt. Their subkeys begin with the task, and with the generation and attempt.
    private static ReadOnlySpan<CellKind> AttemptKinds =>
        [CellKind.LogPage, CellKind.AttemptEnd, CellKind.Inputs, CellKind.OutputTail, CellKind.Stolen, CellKind.ClaimProposal];

    // The further kinds that are dropped with a round.
    private static ReadOnlySpan<CellKind> RoundKinds => [CellKind.AttemptPassed, CellKind.TaskCheckpoint, CellKind.DroppedAttempts];

    public static Subkey RoundsSubkeyOf(ulong task) => new(task, 0, 1);

    public static bool IsForRounds(Subkey key) => key == RoundsSubkeyOf(key.A);

    public static CellKey KeyOf(WorkflowId workflow, int task, int generation) =>
        new(workflow, CellKind.DroppedAttempts, new Subkey((ulong)task, (ulong)generation));

    public static DroppedAttempts Of(WorkflowCells cells, int task, int generation) =>
        cells.Find(CellKind.DroppedAttempts, new Subkey((ulong)task, (ulong)generation)) is { } cell ? Of(cell) : None;

    /// <summary>Decodes a validated cell.</summary>
    public static DroppedAttempts Of(Cell cell) => cell.GetDecoded(static stored => CellPayloads.Read(stored, Read));

    /// <summary>Returns true if a cell with this key belongs to an attempt or round that the workflow has dropped.</summary>
    public static bool Covers(WorkflowCells? cells, in CellKey key) => cells is not null && cells.MayHave(CellKind.DroppedAttempts)
        && (Covers(cells.Find(CellKind.DroppedAttempts, SubkeyFor(key)), key)
            || Covers(cells.Find(CellKind.DroppedAttempts, RoundsSubkeyOf(key.Subkey.A)), key));

    /// <summary>
    /// Returns true if <paramref name="dropped"/>, the cell at <see cref="SubkeyFor"/> or <see cref="RoundsSubkeyOf"/>, covers the key.
    /// </summary>
    public static bool Covers(Cell? dropped, in CellKey key)
    {
        if (dropped is null) return false;
        var isOfAttempt = Includes(AttemptKinds, key.Kind);
        if (!IsForRounds(dropped.Key.Subkey)) return isOfAttempt && Of(dropped).Contains((int)(uint)key.Subkey.B);
        var generation = key.Kind is CellKind.TaskCheckpoint or CellKind.DroppedAttempts ? key.Subkey.B : key.Subkey.B >> 32;
        return (isOfAttempt || Includes(RoundKinds, key.Kind)) && generation < int.MaxValue && Of(dropped).Contains((int)generation + 1);
    }

    /// <summary>Returns the subkey of the cell that could cover a cell of an attempt.</summary>
    public static Subkey SubkeyFor(in CellKey key) => new(key.Subkey.A, key.Subkey.B >> 32);

    /// <summary>Returns the stored cells that a newly merged cell of this kind covers.</summary>
    public static List<Cell> FindCovered(WorkflowCells cells, Cell dropped)
    {
        var (task, generation, isForRounds) = (dropped.Key.Subkey.A, dropped.Key.Subkey.B, IsForRounds(dropped.Key.Subkey));
        var covered = new List<Cell>();
        foreach (var kind in (CellKind[])[.. AttemptKinds, .. RoundKinds])
        {
            covered.AddRange(cells.CellsFrom(kind, new Subkey(task, generation << 32))
                .TakeWhile(cell => isForRounds || cell.Key.Subkey.B >> 32 == generation).Where(cell => Covers(dropped, cell.Key)));
        }

        return covered;
    }

    /// <summary>Returns true if the subkey names a task, and a generation or its rounds. No other could be found again.</summary>
    public static bool IsValidKey(Subkey key) => key is { B: <= int.MaxValue, C: 0 } || IsForRounds(key);

    public static DroppedAttempts Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= Fields);
        var last = reader.ReadIndex();
        CellPayloads.Expect(last >= First);
        return new DroppedAttempts(last)
        {
            Failures = ReadCount(ref reader),
            Snoozes = ReadCount(ref reader),
            Losses = ReadCount(ref reader),
            Preemptions = ReadCount(ref reader),
            Crashes = reader.ReadList(CrashLoss.Read, CrashesMax),
        };
    }

    public bool Contains(int attempt) => attempt >= First && attempt <= Last;

    public byte[] Encode() => CellPayloads.Write(this, static (ref writer, dropped) =>
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(dropped.Last);
        writer.Write(dropped.Failures);
        writer.Write(dropped.Snoozes);
        writer.Write(dropped.Losses);
        writer.Write(dropped.Preemptions);
        writer.WriteList(dropped.Crashes, CrashLoss.Write);
    });

    private static bool Includes(ReadOnlySpan<CellKind> kinds, CellKind kind)
    {
        foreach (var included in kinds)
        {
            if (kind == included) return true;
        }

        return false;
    }

    // The limit leaves room to add the attempts that are still stored.
    private static int ReadCount(ref MessagePackReader reader) => (int)reader.ReadCount(int.MaxValue / 2);
}

/// <summary>The loss of an attempt through a crash, which its task may have caused.</summary>
/// <param name="AtUnixMs">When the loss was recorded.</param>
/// <param name="RunMs">How long the attempt had run, or null if that wasn't recorded.</param>
/// <param name="Location">Identifies the worker that was lost or, if there was none, the node.</param>
internal readonly record struct CrashLoss(long AtUnixMs, long? RunMs, ulong Location)
{
    private const long MsMax = 1L << 48;

    public static void Write(ref MessagePackWriter writer, CrashLoss loss)
    {
        writer.WriteArrayHeader(3);
        writer.Write(loss.AtUnixMs);
        if (loss.RunMs is { } runMs) writer.Write(runMs);
        else writer.WriteNil();
        writer.Write(loss.Location);
    }

    public static CrashLoss Read(ref MessagePackReader reader) => reader.ReadFields(
        3, static (ref from) => new CrashLoss(from.ReadCount(MsMax), from.TryReadNil() ? null : from.ReadCount(MsMax), from.ReadUInt64()));
}
