using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>
/// Formats the text output of <c>swim ring</c>. In this output, the centre is the member that acts as the central scheduler.
/// </summary>
public static class RingText
{
    /// <summary>
    /// Writes one line for each member or, if the response is for one workflow, one line for each of its owners, starting with the planner.
    /// </summary>
    public static void Write(TextWriter writer, GetRingResponse ring)
    {
        if (ring.Bucket >= 0) WriteOwners(writer, ring);
        else WriteShares(writer, ring);
        WriteNotes(writer, ring);
        writer.WriteLine(
            $"ring {Printable.Line(ring.Fingerprint)}, {FormatNumber(ring.Buckets)} buckets, {FormatNumber(ring.Replicas)} owners each");
    }

    private static void WriteNotes(TextWriter writer, GetRingResponse ring)
    {
        foreach (var member in ring.Members.Where(static member => member.CentreShare > 0))
            WriteNote(writer, [member], DescribeCentralRole(ring, member));
        var overloaded = ring.Members.Where(static member => member.BucketsEvenBound > 0 && member.BucketsHeld > member.BucketsEvenBound);
        if (ring.Centre.Length == 0)
            WriteNote(writer, overloaded,
                "more than 1.10 times an even share, because replicas are spread over zones and no node stores a bucket twice");
        WriteNote(writer, ring.Members.Where(static member => member.Flapping), TableNote.Flapping);
        WriteNote(writer, ring.Members.Where(member => ring.OnOtherRings.Contains(member.NodeId)), "last reported a different ring");
        if (ring.Changing) writer.WriteLine("members joined or left: the ring is about to change");
    }

    private static string DescribeCentralRole(GetRingResponse ring, RingMember member)
    {
        if (ring.Centre == member.NodeId)
            return $"the central scheduler, first owner of {FormatNumber(member.CentreShare)} % of the buckets";
        return ring.Changing || ring.Centre.Length == 0
            ? "configured as the central scheduler"
            : "configured as the central scheduler, but a member with a lower ID takes precedence";
    }

    private static void WriteNote(TextWriter writer, IEnumerable<RingMember> members, string note) =>
        TableNote.Write(writer, members.Select(static member => member.Name), note);

    private static void WriteShares(TextWriter writer, GetRingResponse ring)
    {
        var table = new TextTable("NAME", "NODE", "STATE", "ZONE", "FIRST", "HELD", "PLANNED", "WEIGHT");
        foreach (var member in ring.Members.OrderBy(static member => member.Name, StringComparer.Ordinal))
        {
            table.Add(
                member.Name, member.NodeId, EnumText.Of(member.State), member.Zone.Length == 0 ? "-" : member.Zone,
                FormatNumber(member.BucketsFirst), FormatNumber(member.BucketsHeld), FormatNumber(member.BucketsPlanned),
                FormatNumber(member.Weight));
        }

        table.WriteTo(writer);
    }

    private static void WriteOwners(TextWriter writer, GetRingResponse ring)
    {
        var table = new TextTable("NAME", "NODE", "STATE", "ROLE");
        foreach (var owner in ring.ActingOwners.Concat(ring.HomeOwners.Except(ring.ActingOwners)))
        {
            var member = ring.Members.FirstOrDefault(member => member.NodeId == owner);
            table.Add(member?.Name ?? "?", owner, EnumText.Of(member?.State ?? MemberState.Unspecified), RoleOf(ring, owner));
        }

        table.WriteTo(writer);
        writer.WriteLine($"bucket {FormatNumber(ring.Bucket)}");
    }

    private static string RoleOf(GetRingResponse ring, string owner) => (ring.HomeOwners.Contains(owner),
        ring.ActingOwners.IndexOf(owner)) switch
    {
        (true, 0) => "home owner, plans",
        (true, > 0) => "home owner",
        (true, _) => "home owner, down",
        (_, 0) => "stand-in, plans",
        _ => "stand-in",
    };

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
