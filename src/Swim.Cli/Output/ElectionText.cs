using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats the text output of <c>swim elect</c>: the members' votes for a central scheduler.</summary>
internal static class ElectionText
{
    /// <summary>Writes the candidates with their votes, the members that didn't vote, and how to apply the result.</summary>
    public static void Write(TextWriter writer, ElectResponse election)
    {
        var table = new TextTable("NAME", "NODE", "VOTES");
        foreach (var candidate in election.Candidates)
            table.Add(candidate.Name, candidate.NodeId, candidate.Votes.ToString(CultureInfo.InvariantCulture));
        table.WriteTo(writer);
        foreach (var nonVoters in election.Voters.Where(static voter => voter.Problem.Length > 0).GroupBy(static voter => voter.Problem))
            TableNote.Write(writer, nonVoters.Select(static voter => voter.Name), $"no new vote. {Printable.Line(nonVoters.Key)}");
        writer.WriteLine(election.Candidates is [var leader, ..]
            ? $"{Printable.Line(leader.Name)} has the most votes. "
                + "To make it the central scheduler, restart it with --orchestrator centralized."
            : "No running member has voted. Try again.");
    }
}
