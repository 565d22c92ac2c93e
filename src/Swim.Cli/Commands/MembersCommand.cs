using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim members</c>, which lists the members that the connected node knows, or shows the details of one member.
/// </summary>
internal static class MembersCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("members", "Lists the cluster members known to the connected node, or shows the details of one.");
        var node = new Argument<string?>("NODE")
        {
            Description = "Name of a member, or the first digits of its ID. Shows the details of this member.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        command.Add(node);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var members = await run.WaitForReplyAsync(run.Client.MembersAsync(deadline)).ConfigureAwait(false);
            if (parsed.GetValue(node) is { Length: > 0 } nameOrId)
                run.Print(WithSingleMember(MemberLookup.Find(nameOrId, members.Members), members),
                    static (writer, result) => MemberText.Write(writer, result.Members[0]));
            else run.Print(members, ClusterText.Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static GetMembersResponse WithSingleMember(Member member, GetMembersResponse members) =>
        new() { Members = { member }, ViewFingerprint = members.ViewFingerprint };
}
