using Swim.Core.Workflows.Documents;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Finds the cluster member that the user identified by its name or by a prefix of its node ID.</summary>
internal static class NamedMember
{
    /// <summary>Returns the matching member, whatever its state. A name takes precedence over an ID prefix.</summary>
    /// <exception cref="BadInputException">No member matches, or more than one does.</exception>
    public static Member Of(string given, IReadOnlyCollection<Member> members)
    {
        var named = members.Where(member => member.Name == given).ToList();
        var found = named.Count > 0 ? named : members.Where(member => member.NodeId.StartsWith(given, StringComparison.OrdinalIgnoreCase)).ToList();
        return found switch
        {
            [var one] => one,
            [] => throw new BadInputException($"There is no member '{given}'. 'swim members' shows them.{NearestName.Suggest(given, members.Select(static member => member.Name))}"),
            _ => throw new BadInputException($"'{given}' matches {string.Join(", ", found.Select(static member => $"{member.Name} ({member.NodeId})"))}. Give the ID of one."),
        };
    }
}
