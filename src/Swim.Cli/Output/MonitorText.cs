using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats the text output of <c>swim monitor</c>, with one line for each membership update.</summary>
public static class MonitorText
{
    /// <summary>Writes one update, which is either a snapshot of all members or a single event.</summary>
    public static void Write(TextWriter writer, WatchMembersResponse update) =>
        writer.WriteLine(Printable.Line(update.Snapshot is { } view ? Of(view) : Of(update.Event ?? new MemberEvent())));

    private static readonly (long Min, long Max) UnixMsRange =
        (DateTimeOffset.MinValue.ToUnixTimeMilliseconds(), DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    private static string Of(MembersView view)
    {
        var states = view.Members.GroupBy(static member => member.State).OrderBy(static group => group.Key)
            .Select(static group => $"{FormatNumber(group.Count())} {EnumText.Of(group.Key)}");
        var dropped = view.Dropped == 0 ? "" : $"{FormatNumber(view.Dropped)} events skipped, because this command was too slow; ";
        return $"{dropped}{FormatNumber(view.Members.Count)} members: {string.Join(", ", states)}; view {view.ViewFingerprint}";
    }

    private static string Of(MemberEvent update)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(update.UnixMs, UnixMsRange.Min,
            UnixMsRange.Max)).UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        var memberText = update.Member is { } member ? $"  {member.Name} ({member.NodeId})" : "";
        var detail = update.Detail.Length == 0 ? "" : $"  {update.Detail}";
        return $"{time}  {EnumText.Of(update.Kind)}{memberText}{detail}";
    }

    private static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);
}
