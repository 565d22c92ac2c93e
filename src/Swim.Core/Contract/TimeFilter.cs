using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Matches times from the first bound up to, but not including, the second. A bound of 0 is open.</summary>
internal readonly record struct TimeFilter(long SinceUnixMs, long UntilUnixMs)
{
    public bool IsSet => this != default;

    public static TimeFilter Read(ref MessagePackReader reader) =>
        reader.ReadFields(2, static (ref from) => new TimeFilter(from.ReadInt64(), from.ReadInt64()));

    /// <summary>A workflow without such a time passes 0, which matches only if the filter isn't set.</summary>
    public bool Admits(long unixMs) => !IsSet || (unixMs != 0 && unixMs >= SinceUnixMs && (UntilUnixMs == 0 || unixMs < UntilUnixMs));

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(SinceUnixMs);
        writer.Write(UntilUnixMs);
    }
}
