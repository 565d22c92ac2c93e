using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// A time range for filtering a list of workflows. It includes <c>SinceUnixMs</c> and excludes <c>UntilUnixMs</c>. A bound of 0 means no
/// bound.
/// </summary>
internal readonly record struct TimeFilter(long SinceUnixMs, long UntilUnixMs)
{
    public bool IsSet => this != default;

    public static TimeFilter Read(ref MessagePackReader reader) =>
        reader.ReadFields(2, static (ref from) => new TimeFilter(from.ReadInt64(), from.ReadInt64()));

    /// <summary>
    /// Returns true if the time is in the range. Pass 0 for a workflow that has no such time, which matches only if the filter isn't set.
    /// </summary>
    public bool Matches(long unixMs) => !IsSet || (unixMs != 0 && unixMs >= SinceUnixMs && (UntilUnixMs == 0 || unixMs < UntilUnixMs));

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(SinceUnixMs);
        writer.Write(UntilUnixMs);
    }
}
