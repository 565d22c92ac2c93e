using System.Globalization;

namespace Swim.Core.Crdt;

/// <summary>
/// One write: the <paramref name="Writer"/> that made it and its number, contiguous from 1 per bucket and writer.
/// Dotted version vectors (Preguiça et al. 2010). The bucket is known from where the dot stands.
/// </summary>
public readonly record struct Dot(ulong Writer, ulong Seq) : IComparable<Dot>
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
