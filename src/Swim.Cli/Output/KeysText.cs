using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>Formats the text output of <c>swim keys</c>: the encryption keys that each member has.</summary>
public static class KeysText
{
    private const string NoKeys = "NO_KEYS";

    /// <summary>Writes one line for each member, or a single notice if the cluster has no keys.</summary>
    public static void Write(TextWriter writer, KeysResponse response)
    {
        if (response.Members.Any(static member => member.Code == NoKeys) && response.Members.All(static member => member.Keys.Count == 0))
        {
            writer.WriteLine("There are no keys: membership packets are not encrypted. To encrypt them, start the nodes with --keys-file.");
            return;
        }

        var table = new TextTable("NAME", "NODE", "STATE", "SEALS WITH", "OPENS ALSO", "SAVED", "");
        foreach (var member in response.Members.OrderBy(static member => member.Name, StringComparer.Ordinal))
        {
            table.Add(
                member.Name, member.NodeId, EnumText.Of(member.State), member.Keys.FirstOrDefault("-"),
                member.Keys.Count > 1 ? string.Join(' ', member.Keys.Skip(1)) : "-",
                member.Saved ? "yes" : "no", member.Done ? "" : $"{member.Code}: {member.Message}");
        }

        table.WriteTo(writer);
        var failedCount = response.Members.Count(static member => !member.Done);
        if (failedCount > 0)
            writer.WriteLine(
                $"{failedCount} of {response.Members.Count} members failed or did not respond. Fix the errors above, then try again.");
    }
}
