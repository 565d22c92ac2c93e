using System.CommandLine;
using System.CommandLine.Parsing;
using Swim.Client.Security;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Security.Joining;
using Swim.Node.Trust;

namespace Swim.Cli.Security;

/// <summary>
/// Finds and reads the cluster's keys on this machine: in the specified keys file, in a node's data directory, or in <c>SWIM_KEYS</c>.
/// Anyone who can read the keys is an administrator, and can sign tokens without contacting a node.
/// </summary>
internal sealed class LocalKeys(ParseResult? parsed, Func<string, string?> environment)
{
    public const string TlsVariable = "SWIM_TLS";

    private const string FileOption = "--keys-file", DataOption = "--data", KeysVariable = "SWIM_KEYS";
    private readonly ulong _tokenId = ClusterToken.NewId();

    /// <summary>The name in the tokens that a command signs for itself.</summary>
    public static string TokenName => $"keys:{Environment.UserName}";

    public SecurityFiles Files =>
        new(OptionValue(DataOption) ?? SettingText.Variable(environment, "SWIM_DATA") ?? new NodeOptions().DataDirectory);

    /// <summary>The path of the specified keys file, or else of the data directory's keys file, or null if there is neither.</summary>
    public string? Path => ExplicitPath ?? (File.Exists(Files.Keys) ? Files.Keys : null);

    /// <summary>Where the keys come from, for messages.</summary>
    public string Source => Path ?? KeysVariable;

    /// <summary>True if there are keys, unless <c>SWIM_TLS</c> says that the nodes run without TLS.</summary>
    public bool RequireTls => (Path ?? InlineKeys) is not null
        && !(SettingText.Variable(environment, TlsVariable) is { } mode && SettingText.TryReadSwitch(mode, out var isOn) && !isOn);

    public bool CanBeRead =>
        (Path is { } path ? KeysFile.TryRead(path, []) : KeysFile.TryParseList(KeysVariable, InlineKeys ?? "", [])) is not null;

    public KeyRing Ring => WithUserErrors(() => (Path, InlineKeys) switch
    {
        ({ } path, _) => KeysFile.Read(path),
        (_, { } keys) => KeysFile.ParseList(KeysVariable, keys),
        _ => throw new BadInputException(
            $"There are no keys at {Files.Keys}. Run this command on the machine of a node that uses TLS, as the node's user, "
                + $"or give {DataOption} or {FileOption}."),
    });

    /// <summary>The cluster's name and addresses as the local node last saved them, or null if there is no such file.</summary>
    public ClusterContact? Contact => WithUserErrors(() => ClusterContact.Read(Files.Contact));

    private string? InlineKeys => SettingText.Variable(environment, KeysVariable);

    private string? ExplicitPath => OptionValue(FileOption) ?? SettingText.Variable(environment, "SWIM_KEYS_FILE");

    public static void AddOptions(Command command)
    {
        // Details: Without either, the directory is `swim-data`.
        command.Add(new Option<string?>(DataOption) { HelpName = "DIR", Description = "Data directory of a local node. [$SWIM_DATA]" });

        // Details: Without either, the file is `keys` in the data directory. If there is no file, the keys come from `SWIM_KEYS`.
        command.Add(new Option<string?>(FileOption) { HelpName = "FILE", Description = "Cluster keys file. [$SWIM_KEYS_FILE]" });
    }

    /// <summary>
    /// Returns a function that signs a new token for each call with the current primary key, because a command may outlast both a token and
    /// a key.
    /// </summary>
    public Func<string> CreateAdminTokenProvider()
    {
        var signer = new Authority(Ring.Primary);
        return () =>
        {
            if (KeysFile.TryRead(Path ?? "", [])?.Primary is { } key && !key.Equals(signer.Key)) signer = new Authority(key);
            var token = new ClusterToken(ClusterToken.UserPrefix, _tokenId, DateTimeOffset.UtcNow + Authority.CertificateLifetime);
            return signer.Sign(token with { Name = TokenName, Grants = "admin" });
        };
    }

    private string? OptionValue(string option) => parsed?.CommandResult.Children.OfType<OptionResult>()
        .FirstOrDefault(result => result.Option.Name == option)?.Tokens is [{ Value.Length: > 0 } token] ? token.Value : null;

    private static T WithUserErrors<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new BadInputException(exception.Message);
        }
    }
}
