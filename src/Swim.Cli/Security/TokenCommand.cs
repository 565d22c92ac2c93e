using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Security.Joining;
using Swim.Node.Trust;

namespace Swim.Cli.Security;

// Error: NO_TLS (cluster state). The operation needs tokens, but the node doesn't use them.
// Remedy: Enable TLS.
/// <summary>
/// Implements <c>swim token</c>, which creates and revokes tokens. Only the token is written to standard output, so that a script can
/// capture it.
/// </summary>
internal sealed class TokenCommand(CommandRunner runner, ConnectionOptions connection, Terminal terminal)
{
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(366);

    public Command Create() => new("token", "Creates and revokes tokens for a cluster with TLS.") { User(), Join(), Revoke() };

    private Command User()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the user or application, as shown in the audit trail." };

        // Details: See [Tokens](docs/operations/tls-and-tokens.md#tokens).
        var grantsOption = new Option<string>("--may")
        {
            Description = "Role (read, submit, operate or admin), then optional grants: 'submit@NAMESPACE shell:exec POOL:* serve=POOL'.",
            HelpName = "GRANTS",
            DefaultValueFactory = static _ => "read",
        };
        var command = new Command(
            "user",
            "Creates a token for a user or application. Requires the cluster keys, but no running node.") { name, grantsOption };
        return ConfigureCreation(command, ClusterToken.UserPrefix, "90d", (parsed, token) =>
            token with
            {
                Name = ValidateText("NAME", parsed.GetRequiredValue(name)),
                Grants = ParseGrants(parsed.GetRequiredValue(grantsOption)),
            });
    }

    private Command Join() => ConfigureCreation(
        new Command("join", "Creates a token for 'swim node --join'. Requires the cluster keys."), ClusterToken.JoinPrefix, "1h",
        (parsed, token) => new LocalKeys(parsed, terminal.Environment).Ring.Keys.Count == 1 ? token
            : throw new BadInputException("No node can join while the cluster has several keys. Finish with 'swim keys remove'."));

    private Command Revoke()
    {
        var idArgument = new Argument<string>("ID") { Description = "ID of a token, or the token itself." };
        var command = new Command("revoke", "Permanently revokes a token on every member.") { idArgument };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var argument = ClusterToken.Clean(parsed.GetRequiredValue(idArgument));
            var id = ClusterToken.TryParseId(argument, out _) ? argument
                : ClusterToken.Read(argument)?.IdText
                    ?? throw new BadInputException("ID must be 16 hexadecimal digits, or the token itself.");
            var response = await run.WaitForReplyAsync(run.Client.RevokeTokenAsync(id, deadline)).ConfigureAwait(false);
            run.Print(response,
                (writer, _) => writer.WriteLine(response.Durable ? $"revoked {id}" : $"revoked {id}, so far on one node only"));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    /// <summary>Adds the options and the action for a subcommand that signs a new token with the local cluster keys.</summary>
    private Command ConfigureCreation(
        Command command, string prefix, string defaultLifetime, Func<ParseResult, ClusterToken, ClusterToken> customize)
    {
        var lifetime =
            new Option<string>("--for")
            {
                Description = "Lifetime of the token, up to 366d.",
                HelpName = "TIME",
                DefaultValueFactory = _ => defaultLifetime,
            };
        command.Add(lifetime);
        LocalKeys.AddOptions(command);
        command.SetAction(parsed => runner.RunLocallyAsync(parsed, isJson =>
        {
            var keys = new LocalKeys(parsed, terminal.Environment);
            var token = customize(parsed, ContactOf(parsed, keys).NewToken(prefix, ParseExpiry(parsed.GetRequiredValue(lifetime))));
            Print(token, new Authority(keys.Ring.Primary).Sign(token), isJson);
            return ExitCode.Ok;
        }));
        return command;
    }

    private ClusterContact ContactOf(ParseResult parsed, LocalKeys keys)
    {
        var contact = keys.Contact ?? new ClusterContact("", "", "");
        var hasExplicitServers = connection.HasExplicitServers(parsed) || connection.HasContextOption(parsed);
        var addresses = hasExplicitServers ? connection.Servers(parsed).Select(static server => $"{server}") : contact.Addresses.Split(',');
        return contact with { Addresses = ClusterContact.JoinWithinLimit(addresses) };
    }

    private DateTimeOffset ParseExpiry(string text) =>
        DurationText.TryParse(text, out var lifetime) && lifetime.TotalSeconds >= 1 && lifetime <= MaxLifetime
        ? terminal.Clock.GetUtcNow() + lifetime : throw new BadInputException($"--for '{text}' is not a duration from 1s to 366d.");

    private string ParseGrants(string text)
    {
        if (QuotedText.IsQuoted(text)) throw new BadInputException($"--may {QuotedText.Error}");
        var grants = Grants.Read(text.Trim(), out var error) ?? throw new BadInputException($"--may: {error}");
        if (grants.Role != Role.Admin && grants.MayUse(ToolCatalog.Shell))
            terminal.Error.WriteLine("swim: shell:exec is equivalent to admin: its programs can read the cluster's keys");
        return ValidateText("--may", grants.ToString());
    }

    private static string ValidateText(string argumentName, string text) =>
        Encoding.UTF8.GetByteCount(text) is > 0 and <= ClusterToken.TextBytesMax && !text.Any(char.IsControl)
            ? text : throw new BadInputException(
                $"{argumentName} must have 1 to {ClusterToken.TextBytesMax} bytes and no control characters.");

    private void Print(ClusterToken token, string text, bool isJson)
    {
        var json = new JsonObject { ["token"] = text, ["id"] = token.IdText, ["expires"] = $"{token.Expires:s}Z" };
        terminal.Out.WriteLine(isJson ? json.ToJsonString() : text);
        if (!isJson)
            terminal.Error.WriteLine($"swim: the token is valid until {token.Expires:u}; to revoke it: swim token revoke {token.IdText}");
    }
}
