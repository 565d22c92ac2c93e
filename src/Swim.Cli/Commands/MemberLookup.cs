using Swim.Core.Workflows;
using Swim.Node.Grpc;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Finds the cluster member that the user identified by its name, its host name or a prefix of its node ID.</summary>
internal static class MemberLookup
{
    /// <summary>Returns the matching member, whatever its state. A name takes precedence over the other forms.</summary>
    /// <exception cref="BadInputException">No member matches, or more than one does.</exception>
    public static Member Find(string nameOrId, IReadOnlyCollection<Member> members)
    {
        var nameMatches = members.Where(member => member.Name == nameOrId).ToList();
        var matches = nameMatches.Count > 0
            ? nameMatches
            : members.Where(member => member.NodeId.StartsWith(nameOrId, StringComparison.OrdinalIgnoreCase)
                || (member.State != MemberState.Left && MemberReference.IsHostName(nameOrId, member.Name, member.Host, member.GrpcPort)))
                .ToList();
        return matches switch
        {
            [var match] => match,
            [] => throw new BadInputException(
                $"There is no member '{nameOrId}'. 'swim members' shows them.{NearestName.Suggest(nameOrId, members.Select(static member => member.Name))}"),
            _ => throw new BadInputException(
                $"'{nameOrId}' matches {string.Join(", ", matches.Select(static member => $"{member.Name} ({member.NodeId})"))}. Give the ID of one."),
        };
    }
}
