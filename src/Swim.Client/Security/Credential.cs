using Grpc.Core;

namespace Swim.Client.Security;

/// <summary>
/// Supplies a client's access token from the source that its options or the environment name: a delegate, a string or a file. The source is
/// read for every call, so that the token can be rotated without a restart.
/// </summary>
internal sealed class Credential(string source, Func<string> read)
{
    public const string Variable = "SWIM_TOKEN", FileVariable = "SWIM_TOKEN_FILE";
    private const int FileLengthMax = 4_096;
    private volatile LoadedToken? _last;

    /// <summary>Gets whether the token comes from a file.</summary>
    public bool IsFile { get; private init; }

    /// <summary>Gets the current token, parsed.</summary>
    public ClusterToken Token => Current.Token;

    /// <summary>Gets the text of the current token.</summary>
    public string Text => Current.Text;

    // Falls back to the last valid token, because a file may be briefly empty or missing while it is being replaced.
    private LoadedToken Current => Refresh() is var error && _last is { } last
        ? last : throw new SwimException(StatusCode.Unauthenticated, "TOKEN_INVALID", error!, false);

    /// <summary>Returns the credential that the options select, or null if the client has no token.</summary>
    public static Credential? Of(SwimClientOptions options) => options switch
    {
        { TokenProvider: { } provider } => new(nameof(options.TokenProvider), provider),
        { Token: { Length: > 0 } token } => new(nameof(options.Token), () => token),
        { TokenFile: { Length: > 0 } file } => OfFile(nameof(options.TokenFile), file),
        { Token: "" } => null,
        _ => Of(Environment.GetEnvironmentVariable),
    };

    /// <summary>Returns the credential from the environment variables, or null if neither is set.</summary>
    public static Credential? Of(Func<string, string?> environment) =>
        environment(Variable)?.Trim() is { Length: > 0 } token ? new(Variable, () => token)
        : environment(FileVariable)?.Trim() is { Length: > 0 } file ? OfFile(FileVariable, file) : null;

    /// <summary>Reads the beginning of a stream, which is enough for any token.</summary>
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
            var raw = read();
            if (raw == _last?.Raw) return null;
            var text = ClusterToken.Clean(raw);
            if (ClusterToken.FindError(text, ClusterToken.UserPrefix) is { } error) return $"{source} {error}";
            _last = new LoadedToken(raw, text, ClusterToken.Read(text)!);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"{source} cannot be read: {error.Message}";
        }
    }

    /// <summary>Adds the token to the headers of a call.</summary>
    public Metadata AddTo(Metadata headers)
    {
        var scheme = headers.Get(ForwardedCall.ReservedHeader) is null ? "Bearer" : ForwardedCall.RestrictedScheme;
        return [.. headers, new("authorization", $"{scheme} {Text}")];
    }

    // If a token was passed as the path by mistake, the file system's error message would reveal it.
    private static Credential OfFile(string source, string path) => new($"The file in {source}", () =>
        ClusterToken.Read(path) is null ? ReadFrom(File.OpenRead(path)) : throw new IOException("that is a token, not a path."))
    {
        IsFile = true,
    };

    private sealed record LoadedToken(string Raw, string Text, ClusterToken Token);
}
