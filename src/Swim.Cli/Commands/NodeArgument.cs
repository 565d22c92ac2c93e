using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// The optional <c>NODE</c> argument of commands that act on one node. Its value is a member's name, host name or ID prefix.
/// </summary>
internal sealed class NodeArgument
{
    private readonly Argument<string?> _node = new("NODE")
    {
        Description = "Name or host name of a member, or the first digits of its ID. Default: the single node given in --server.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public NodeArgument(Command command) => command.Add(_node);

    /// <summary>
    /// Returns true if the command line selects a node explicitly, by this argument, <c>--server</c> or <c>--context</c>.
    /// </summary>
    public bool IsNamed(CommandRun run, ParseResult parsed) => parsed.GetValue(_node) is { Length: > 0 } || run.ServerArguments.Length > 0;

    /// <summary>Creates a client that connects only to the selected node. The caller must dispose it.</summary>
    /// <exception cref="BadInputException">
    /// The argument doesn't match exactly one running member, or it is absent and there are several servers.
    /// </exception>
    public async Task<SwimClient> ConnectAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(_node) is { Length: > 0 } nameOrId)
        {
            var members = await run.WaitForReplyAsync(run.Client.MembersAsync(cancel)).ConfigureAwait(false);
            var member = FindRunningMember(nameOrId, members.Members);
            return new SwimClient(run.Options with { Servers = [new ServerAddress(member.Host, member.GrpcPort)] });
        }

        return run.Options.Servers.Count == 1
            ? new SwimClient(run.Options)
            : throw new BadInputException($"Which node: {string.Join(", ", run.Options.Servers)}? Give a NODE, or a single --server.");
    }

    private static Member FindRunningMember(string nameOrId, IReadOnlyCollection<Member> members)
    {
        var member = MemberLookup.Find(nameOrId, members);
        if (member.State is MemberState.Alive or MemberState.Suspect) return member;
        if (member.State == MemberState.Left)
            throw new BadInputException($"Member {nameOrId} has already left the cluster. 'swim members' shows which nodes are running.");
        var argument = ShellText.Argument(nameOrId) == nameOrId ? nameOrId : member.NodeId;
        throw new BadInputException(
            $"Member {nameOrId} is {EnumText.Of(member.State)}. Start it again, or remove it with 'swim remove {argument}'.");
    }
}
