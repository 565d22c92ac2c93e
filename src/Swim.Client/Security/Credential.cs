using Grpc.Core;

namespace Swim.Client.Security;

/// <summary>The token of a client, from wherever its options say.</summary>
internal sealed class Credential(string source, Func<string> read)
{
    public const string Variable = "SWIM_TOKEN", FileVariable = "SWIM_TOKEN_FILE";
    private const int FileLengthMax = 4_096;
    private volatile Reading? _last;

    /// <summary>What the token of this moment says.</summary>
    public ClusterToken Token => Current.Token;

    /// <summary>The token of this moment.</summary>
    public string Text => Current.Text;

    // A file may be empty or missing for the moment in which it is replaced.
    private Reading Current => Refresh() is var fault && _last is { } last
        ? last : throw new SwimException(StatusCode.Unauthenticated, "TOKEN_INVALID", fault!, false);

    /// <summary>Null for a client without a token.</summary>
    public static Credential? Of(SwimClientOptions options) => options switch
    {
        { TokenProvider: { } provider } => new(nameof(options.TokenProvider), provider),
        { Token: { Length: > 0 } token } => new(nameof(options.Token), () => token),
        { TokenFile: { Length: > 0 } file } => OfFile(nameof(options.TokenFile), file),
        { Token: "" } => null,
        _ => Of(Environment.GetEnvironmentVariable),
    };

    /// <summary>Null if neither variable is set.</summary>
    public static Credential? Of(Func<string, string?> environment) =>
        environment(Variable)?.Trim() is { Length: > 0 } token ? new(Variable, () => token)
        : environment(FileVariable)?.Trim() is { Length: > 0 } file ? OfFile(FileVariable, file) : null;

    /// <summary>The beginning of a text, which is more than any token has.</summary>
    public static string ReadFrom(Stream stream)
    {
        using var reader = new StreamReader(stream);
        var text = new char[FileLengthMax];
        return new string(text, 0, reader.ReadBlock(text));
    }

    /// <summary>Reads the token again. Returns why that failed, or null.</summary>
    public string? Refresh()
    {
        try
        {
            var given = read();
            if (given == _last?.Given) return null;
            var text = ClusterToken.Clean(given);
            if (ClusterToken.FaultIn(text, ClusterToken.User) is { } fault) return $"{source} {fault}";
            _last = new Reading(given, text, ClusterToken.Read(text)!);
            return null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"{source} cannot be read: {fault.Message}";
        }
    }

    /// <summary>Adds the token to the headers of a call.</summary>
    public Metadata AddTo(Metadata headers) => [.. headers, new("authorization", $"Bearer {Text}")];

    // The error of the file system would repeat a token that was given for a path.
    private static Credential OfFile(string source, string path) => new($"The file in {source}", () =>
        ClusterToken.Read(path) is null ? ReadFrom(File.OpenRead(path)) : throw new IOException("that is a token, not a path."));

    private sealed record Reading(string Given, string Text, ClusterToken Token);
}
