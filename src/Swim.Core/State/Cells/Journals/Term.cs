using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A Paxos term (ballot) of a workflow method's run, which identifies the planner that may append to the journal from which the run is
/// replayed. Terms are ordered by round and then by node ID. The highest term wins, and the default value is lower than every real term.
/// </summary>
internal readonly record struct Term(long Round, NodeId Planner) : IComparable<Term>
{
    public const long RoundMax = Packed.CountMax;

    public Subkey Key => new((ulong)Round, Planner.Value);

    public static Term Of(Subkey key) => new((long)key.A, new NodeId(key.B));

    public static Term Max(Term left, Term right) => left.CompareTo(right) >= 0 ? left : right;

    /// <summary>Reads a term from the next two fields of the enclosing array.</summary>
    public static Term Read(ref MessagePackReader reader) => new(reader.ReadCount(RoundMax), reader.ReadNode());

    public void Write(ref MessagePackWriter writer)
    {
        writer.Write(Round);
        writer.Write(Planner.Value);
    }

    public int CompareTo(Term other) => (Round, Planner.Value).CompareTo((other.Round, other.Planner.Value));
}

/// <summary>Orders the entries of a journal by term, and then by number. The default value stands for an empty journal.</summary>
internal readonly record struct EntryRank(Term Term, int Number) : IComparable<EntryRank>
{
    /// <summary>Reads a rank from the next three fields of the enclosing array.</summary>
    public static EntryRank Read(ref MessagePackReader reader) => new(Term.Read(ref reader), reader.ReadIndex());

    public void Write(ref MessagePackWriter writer)
    {
        Term.Write(ref writer);
        writer.Write(Number);
    }

    public bool IsAtLeast(EntryRank other) => CompareTo(other) >= 0;

    public int CompareTo(EntryRank other) => (Term, Number).CompareTo((other.Term, other.Number));
}
