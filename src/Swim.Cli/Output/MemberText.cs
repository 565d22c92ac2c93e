using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats the details of one member, for <c>swim members NODE</c>.</summary>
public static class MemberText
{
    /// <summary>Writes one line for each property of the member.</summary>
    public static void Write(TextWriter writer, Member member)
    {
        var table = new TextTable("node", $"{Printable.Line(member.Name)} ({Printable.Line(member.NodeId)}){(member.Self ? ", the answering node" : "")}");
        table.Add("state", StateWord.Of(member.State) + (member.Leaving ? ", leaving" : member.Draining ? ", accepts no new tasks" : "") + (member.Flapping ? $", {Remark.Flaps}" : ""));
        table.Add("addresses", $"{member.Host}, gRPC {Text(member.GrpcPort)}, HTTP {Text(member.HttpPort)}, UDP {Text(member.UdpPort)}");
        table.Add("zone", member.Zone.Length == 0 ? "-" : member.Zone);
        table.Add("weight", Text(member.Weight));
        if (member.CentreShare > 0) table.Add("centre", $"asks to plan {Text(member.CentreShare)} % of all workflows");
        if (member.Ephemeral) table.Add("disk", "ephemeral: leaves when it stops");
        table.Add("slots", Text(member.Slots));
        table.Add("can also run", member.Capabilities.Count == 0 ? "-" : string.Join(", ", member.Capabilities));
        table.Add("epoch", $"{Text(member.Epoch)}, incarnation {Text(member.Incarnation)}");
        table.Add("protocol", Text(member.ProtocolOldest) + (member.ProtocolNewest == member.ProtocolOldest ? "" : $" to {Text(member.ProtocolNewest)}"));
        table.Add("round trip", RttText.Of(member.RttUs));
        foreach (var (key, value) in member.Tags.OrderBy(static tag => tag.Key, StringComparer.Ordinal)) table.Add("tag", $"{key}={value}");
        table.WriteTo(writer);
    }

    private static string Text<T>(T number)
        where T : IFormattable => number.ToString(null, CultureInfo.InvariantCulture);
}
