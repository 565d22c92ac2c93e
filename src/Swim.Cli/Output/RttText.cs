using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats the round-trip times that <c>swim rtt</c> prints.</summary>
public static class RttText
{
    /// <summary>Writes one line for each pair of members.</summary>
    public static void Write(TextWriter writer, GetRttResponse response)
    {
        var table = new TextTable("FROM", "TO", "NODE", "STATE", "ZONE", "FORETOLD", "OFF BY", "MEASURED");
        foreach (var rtt in response.Rtts.OrderBy(static rtt => rtt.Name, StringComparer.Ordinal))
        {
            table.Add(
                rtt.FromName, rtt.Name, rtt.NodeId, EnumText.Of(rtt.State), rtt.Zone.Length == 0 ? "-" : rtt.Zone, Of(rtt.EstimateUs),
                rtt.EstimateUs <= 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{rtt.ErrorPercent} %"),
                rtt.MeasuredUs < 0
                    ? "-"
                    : string.Create(CultureInfo.InvariantCulture, $"{Of(rtt.MeasuredUs)}, {rtt.MeasuredAgoMs / 1_000} s ago"));
        }

        table.WriteTo(writer);
    }

    /// <summary>Formats a time in milliseconds. A negative value means unknown, and is shown as a dash.</summary>
    public static string Of(long microseconds) =>
        microseconds < 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{microseconds / 1_000.0:0.00} ms");
}
