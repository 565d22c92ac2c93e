using System.Globalization;

namespace Swim.Core.State;

/// <summary>
/// The unique ID of one write within a bucket, as in dotted version vectors (Preguiça et al. 2010). It consists of the ID of the
/// <paramref name="Writer"/> and a sequence number, which counts from 1 without gaps for each bucket and writer. A dot doesn't store its
/// bucket, because that is known from the dot's cell or context.
/// </summary>
internal readonly record struct Dot(ulong Writer, ulong Seq) : IComparable<Dot>
{
    /// <summary>Orders by writer, then number.</summary>
    public int CompareTo(Dot other)
    {
        var byWriter = Writer.CompareTo(other.Writer);
        return byWriter != 0 ? byWriter : Seq.CompareTo(other.Seq);
    }

    /// <summary>Orders by writer, then number.</summary>
    public static bool operator <(Dot left, Dot right) => left.CompareTo(right) < 0;

    /// <summary>Orders by writer, then number.</summary>
    public static bool operator >(Dot left, Dot right) => left.CompareTo(right) > 0;

    /// <summary>Orders by writer, then number.</summary>
    public static bool operator <=(Dot left, Dot right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by writer, then number.</summary>
    public static bool operator >=(Dot left, Dot right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Writer:x16}:{Seq}");
}
