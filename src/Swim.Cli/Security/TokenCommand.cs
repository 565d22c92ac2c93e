using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;
using Swim.Node.Configuration;
using Swim.Node.Security.Joining;
using Swim.Node.Trust;

namespace Swim.Cli.Security;

/// <summary>
/// Implements <c>swim token</c>, which creates and revokes tokens. Only the token is written to standard output, so that a script can
/// capture it.
/// </summary>
internal sealed class TokenCommand(CommandRunner runner, ConnectionOptions connection, Terminal terminal)
{
    private static readonly TimeSpan LifeMax = TimeSpan.FromDays(366);

    public Command Create() => new("token", "Creates and revokes tokens for a cluster with TLS.") { User(), Join(), Revoke() };

    private Command User()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the user or application, as shown in the audit trail." };
        var may = new Option<string>("--may")
        {
            Description = "Role (read, submit, operate or admin), then optional grants: 'submit@NAMESPACE shell:exec POOL:* serve=POOL'.",
            HelpName = "GRANTS",
            DefaultValueFactory = static _ => "read",
        };
        var command = new Command(
            "user",
            "Creates a token for a user or application. Requires the cluster keys, but no running node.") { name, may };
        return Making(command, ClusterToken.User, "90d", (parsed, token) =>
            token with { Name = Fitting("NAME", parsed.GetRequiredValue(name)), Grants = GrantsOf(parsed.GetRequiredValue(may)) });
    }

    private Command Join() => Making(
        new Command("join", "Creates a token for 'swim node --join'. Requires the cluster keys."), ClusterToken.Join, "1h",
        (parsed, token) => new LocalKeys(parsed, terminal.Environment).Ring.Keys.Count == 1 ? token
            : throw new BadInputException("No node can join while the cluster has several keys. Finish with 'swim keys remove'."));

    private Command Revoke()
    {
        var which = new Argument<string>("ID") { Description = "ID of a token, or the token itself." };
        var command = new Command("revoke", "Permanently revokes a token on every member.") { which };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var given = ClusterToken.Clean(parsed.GetRequiredValue(which));
            var id = ClusterToken.TryParseId(given, out _) ? given
                : ClusterToken.Read(given)?.IdText ?? throw new BadInputException("ID must be 16 hexadecimal digits, or a whole token.");
            var answer = await run.AskAsync(run.Client.RevokeTokenAsync(id, limit)).ConfigureAwait(false);
            run.Print(answer, (text, _) => text.WriteLine(answer.Durable ? $"revoked {id}" : $"revoked {id}, so far on one node only"));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    /// <summary>Adds the options and the action for a subcommand that signs a new token with the local cluster keys.</summary>
    private Command Making(Command command, string prefix, string usualLife, Func<ParseResult, ClusterToken, ClusterToken> complete)
    {
        var life =
            new Option<string>("--for") { Description = "Lifetime of the token.", HelpName = "TIME", DefaultValueFactory = _ => usualLife };
        command.Add(life);
        LocalKeys.AddOptions(command);
        command.SetAction(parsed => runner.RunHereAsync(parsed, isJson =>
        {
            var keys = new LocalKeys(parsed, terminal.Environment);
            var token = complete(parsed, ContactOf(parsed, keys).NewToken(prefix, EndOf(parsed.GetRequiredValue(life))));
            Print(token, new Authority(keys.Ring.Primary).Sign(token), isJson);
            return ExitCode.Ok;
        }));
        return command;
    }

    private Contact ContactOf(ParseResult parsed, LocalKeys keys)
    {
        var contact = keys.Contact ?? new Contact("", "", "");
        var isNamed = connection.NamesServers(parsed) || connection.NamesContext(parsed);
        var addresses = isNamed ? connection.Servers(parsed).Select(static server => $"{server}") : contact.Addresses.Split(',');
        return contact with { Addresses = Contact.Fitting(addresses) };
    }

    private DateTimeOffset EndOf(string text) => DurationText.TryParse(text, out var life) && life.TotalSeconds >= 1 && life <= LifeMax
        ? terminal.Clock.GetUtcNow() + life : throw new BadInputException($"--for '{text}' is not a duration from 1s to 366d.");

    private string GrantsOf(string text)
    {
        var grants = Grants.Read(SettingText.Clean(text), out var fault) ?? throw new BadInputException($"--may: {fault}");
        if (grants.Role != Role.Admin && grants.MayUse(ToolCatalog.Shell))
            terminal.Error.WriteLine("swim: shell:exec is as good as admin: its programs can read the cluster's keys");
        return Fitting("--may", grants.ToString());
    }

    private static string Fitting(string what, string text) =>
        Encoding.UTF8.GetByteCount(text) is > 0 and <= ClusterToken.TextBytesMax && !text.Any(char.IsControl)
            ? text : throw new BadInputException($"{what} must have 1 to {ClusterToken.TextBytesMax} bytes and no control characters.");

    private void Print(ClusterToken token, string text, bool isJson)
    {
        var json = new JsonObject { ["token"] = text, ["id"] = token.IdText, ["expires"] = $"{token.Expires:s}Z" };
        terminal.Out.WriteLine(isJson ? json.ToJsonString() : text);
        if (!isJson) terminal.Error.WriteLine($"swim: holds until {token.Expires:u}; to end it sooner: swim token revoke {token.IdText}");
    }
}
