using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Client.Security;

/// <summary>
/// Represents a signed token: an access token for a user, or a join token for a new node. It holds the identity of the cluster to trust,
/// the nodes' addresses, the holder's name and grants, and an expiry time. Anyone can read a token, but signing or verifying it needs the
/// cluster key. docs/internals/protocol.md describes the format.
/// </summary>
internal sealed record ClusterToken(string Prefix, ulong Id, DateTimeOffset Expires)
{
    public const string JoinPrefix = "swimj_", UserPrefix = "swimu_";

    /// <summary>The prefix of the token in a browser's cookie.</summary>
    public const string SessionPrefix = "swims_";

    public const int TextBytesMax = byte.MaxValue;
    private const int LengthMax = 1_500, PrefixLength = 6;
    private const int KeyOffset = 1, PinOffset = 9, ExpiryOffset = 41, IdOffset = 45, TextsOffset = 53, MacBytes = 16, ChecksumBytes = 4;
    private const byte Format = 1;

    /// <summary>Gets the fingerprint of the cluster key that signed the token.</summary>
    public string Key { get; init; } = "";

    /// <summary>Gets the pin of that key's root certificate, which is the hash of its public key.</summary>
    public string Pin { get; init; } = "";

    /// <summary>Gets the cluster's name, or an empty string for any cluster that has the key.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Gets the addresses of nodes, separated by commas.</summary>
    public string Addresses { get; init; } = "";

    public string Name { get; init; } = "";

    public string Grants { get; init; } = "";

    /// <summary>Gets the ID of the browser session, which can be revoked separately. Only a session's token has one.</summary>
    public ulong? Session { get; init; }

    public string IdText => Id.ToString("x16", CultureInfo.InvariantCulture);

    public IReadOnlyList<ServerAddress> Servers => ServerAddress.TryParseList(Addresses, out var servers, out _) ? servers : [];

    // The bytes that were parsed, up to and including the signature.
    private byte[] Signed { get; init; } = [];

    public static ulong NewId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    public static bool TryParseId(string text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out id) && text.Length == 2 * sizeof(ulong);

    /// <summary>Removes white space, such as the line breaks that email and terminals add.</summary>
    public static string Clean(string text) => string.Concat(text.Where(static character => !char.IsWhiteSpace(character)));

    /// <summary>
    /// Returns null if the text is a token with this prefix. Otherwise, returns an error text that continues a sentence. The error never
    /// quotes the token, which is a secret.
    /// </summary>
    public static string? FindError(string text, string prefix) => Read(text) switch
    {
        { } token when token.Prefix == prefix => null,
        { Prefix: JoinPrefix } => "is a join token, which is for 'swim node --join': ask for one of 'swim token user'.",
        { Prefix: SessionPrefix } => "is the cookie of a browser session: use a token from 'swim token'.",
        { } => "is a user token: ask for one of 'swim token join'.",
        _ when QuotedText.IsQuoted(text) => QuotedText.Error,
        _ when text.AsSpan().IndexOfAnyExceptInRange(' ', '~') is >= 0 and var at =>
            $"is not a token, because it contains U+{(int)text[at]:X4}. If it comes from a file, save that as plain ASCII text.",
        _ when text.StartsWith(prefix, StringComparison.Ordinal) => "is cut off or mistyped: copy the whole token again.",
        _ => $"is not a token: one begins with {prefix}.",
    };

    /// <summary>Parses a token without verifying its signature. Returns null if the text isn't a complete token.</summary>
    public static ClusterToken? Read(string text)
    {
        if (Decode(text) is not { } bytes) return null;
        if (ReadStrings(bytes.AsSpan(TextsOffset..^MacBytes)) is not [var cluster, var addresses, var name, var grants, .. var rest])
            return null;
        ulong? session = rest is [var sessionText] && TryParseId(sessionText, out var id) ? id : null;
        if (text.StartsWith(SessionPrefix, StringComparison.Ordinal) ? session is null : rest.Count > 0) return null;
        var expires = DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(ExpiryOffset)));
        return new ClusterToken(text[..PrefixLength], BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(IdOffset)), expires)
        {
            Key = Convert.ToHexStringLower(bytes.AsSpan(KeyOffset..PinOffset)),
            Pin = Convert.ToHexStringLower(bytes.AsSpan(PinOffset..ExpiryOffset)),
            Cluster = cluster,
            Addresses = addresses,
            Name = name,
            Grants = grants,
            Session = session,
            Signed = bytes,
        };
    }

    /// <summary>Signs the token, and returns it as text. Each string field must have at most <see cref="TextBytesMax"/> bytes.</summary>
    public string Sign(byte[] key)
    {
        byte[] head = [Format, .. Convert.FromHexString(Key), .. Convert.FromHexString(Pin), .. new byte[TextsOffset - ExpiryOffset]];
        BinaryPrimitives.WriteUInt32BigEndian(head.AsSpan(ExpiryOffset), checked((uint)Expires.ToUnixTimeSeconds()));
        BinaryPrimitives.WriteUInt64BigEndian(head.AsSpan(IdOffset), Id);
        var session = Session?.ToString("x16", CultureInfo.InvariantCulture);
        var texts = new[] { Cluster, Addresses, Name, Grants, session }.OfType<string>().Select(Encoding.UTF8.GetBytes);
        byte[] body = [.. head, .. texts.SelectMany(static text => text.Prepend(checked((byte)text.Length)))];
        byte[] signed = [.. body, .. MacOf(key, body)];
        return Prefix + Base64Url.EncodeToString([.. signed, .. ChecksumOf(signed)]);
    }

    /// <summary>Verifies the signature of a token that <c>Read</c> has parsed.</summary>
    public bool IsSignedWith(byte[] key) =>
        CryptographicOperations.FixedTimeEquals(MacOf(key, Signed.AsSpan(..^MacBytes)), Signed.AsSpan(^MacBytes..));

    private static byte[] MacOf(byte[] key, ReadOnlySpan<byte> body) => HMACSHA256.HashData(key, body)[..MacBytes];

    // The checksum detects a token that was copied incorrectly. It provides no security.
    private static byte[] ChecksumOf(ReadOnlySpan<byte> signed) => SHA256.HashData(signed)[..ChecksumBytes];

    private static byte[]? Decode(string text)
    {
        if (text.Length is < PrefixLength or > LengthMax) return null;
        if (text[..PrefixLength] is not (JoinPrefix or UserPrefix or SessionPrefix)) return null;
        var bytes = new byte[text.Length];
        var status = Base64Url.DecodeFromChars(text.AsSpan(PrefixLength), bytes, out _, out var length);
        if (status != System.Buffers.OperationStatus.Done || length < TextsOffset + MacBytes + ChecksumBytes || bytes[0] != Format)
            return null;
        var signed = bytes[..(length - ChecksumBytes)];
        return bytes.AsSpan(signed.Length, ChecksumBytes).SequenceEqual(ChecksumOf(signed)) ? signed : null;
    }

    private static List<string>? ReadStrings(ReadOnlySpan<byte> rest)
    {
        var texts = new List<string>();
        for (; rest.Length > 0; rest = rest[(1 + rest[0])..])
        {
            if (rest.Length <= rest[0]) return null;
            texts.Add(Encoding.UTF8.GetString(rest.Slice(1, rest[0])));
        }

        return texts;
    }
}
