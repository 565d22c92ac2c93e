using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Node.Secrets;

/// <summary>
/// Masks an attempt's secrets in its logs and errors, and detects them in its output. It recognizes each secret verbatim, line by line, and
/// in its JSON, URL and base64 encodings. It protects against accidental leaks, but not against a program that deliberately reveals a
/// secret.
/// </summary>
internal sealed class SecretMask(IEnumerable<string> secrets)
{
    /// <summary>The minimum length at which a part or an encoding of a secret is masked. Shorter strings would occur by chance.</summary>
    public const int MinFragmentLength = 8;

    public static readonly SecretMask None = new([]);

    // Error: SECRET_IN_OUTPUT (workflow logic). An output or checkpoint contains a secret.
    // Remedy: Don't return the secret. If a short secret matched by chance, use a longer one.
    public static readonly TaskFailure InOutput = new(
        "SECRET_IN_OUTPUT", "The output or checkpoint contains a secret, so it was not stored. Keep the task from returning it. "
        + "A very short secret may be there by chance.", false);

    // The byte sequences to search for, longest first.
    private readonly byte[][] _patterns =
        [.. secrets.SelectMany(EncodingsOf).Distinct().OrderByDescending(static pattern => pattern.Length).Select(Encoding.UTF8.GetBytes)];

    /// <summary>The number of earlier bytes that must be searched again when new bytes arrive, because a secret can span both.</summary>
    public int MaxOverlap => _patterns.Length == 0 ? 0 : _patterns[0].Length - 1;

    public static string EscapeForJson(string text) => CanonicalJson.ToText(JsonValue.Create(text))[1..^1];

    public bool ContainsSecret(ReadOnlyMemory<byte> bytes) => Array.Exists(_patterns, pattern => bytes.Span.IndexOf(pattern) >= 0);

    /// <summary>Overwrites each secret with asterisks. Returns true if any secret was found.</summary>
    public bool Hide(Span<byte> bytes) => Hide(bytes, int.MaxValue);

    /// <summary>
    /// Masks secrets in text. It also masks the start of a secret, because a message may have been truncated in the middle of one.
    /// </summary>
    public string Hide(string text)
    {
        if (_patterns.Length == 0) return text;
        var bytes = Encoding.UTF8.GetBytes(text);
        return Hide(bytes) | Hide(bytes, MinFragmentLength) ? Encoding.UTF8.GetString(bytes) : text;
    }

    public TaskFailure Hide(TaskFailure failure) => failure with { Code = Hide(failure.Code), Message = Hide(failure.Message) };

    /// <summary>Masks the failure of an outcome. An output that contains a secret is replaced by a failure.</summary>
    public ToolOutcome Sanitize(ToolOutcome outcome) =>
        (outcome.Failure ?? (ContainsSecret(outcome.OutputJson) ? InOutput : null)) is { } failure && _patterns.Length > 0
        ? ToolOutcome.Failed(Hide(failure.Code), Hide(failure.Message), failure.Retryable, failure.RetryAfter)
        : outcome;

    /// <summary>Returns the number of bytes at the end that could be the start of a secret.</summary>
    public int PartialMatchLength(ReadOnlySpan<byte> bytes)
    {
        for (var length = Math.Min(MaxOverlap, bytes.Length); length > 0; length--)
        {
            foreach (var pattern in _patterns)
            {
                if (pattern.AsSpan().StartsWith(bytes[^length..])) return length;
            }
        }

        return 0;
    }

    private bool Hide(Span<byte> bytes, int matchLength)
    {
        var found = false;
        foreach (var pattern in _patterns)
        {
            for (var rest = bytes; rest.IndexOf(pattern.AsSpan(0, Math.Min(matchLength, pattern.Length))) is >= 0 and var index; found =
                true)
            {
                var length = rest[index..].CommonPrefixLength(pattern);
                rest.Slice(index, length).Fill((byte)'*');
                rest = rest[(index + length)..];
            }
        }

        return found;
    }

    private static IEnumerable<string> EncodingsOf(string secret)
    {
        string[] whole =
            [secret, EscapeForJson(secret), EscapeForJson(EscapeForJson(secret)), Uri.EscapeDataString(secret),
                JsonValue.Create(secret).ToJsonString()[1..^1]];
        var parts = secret.Split('\n', StringSplitOptions.TrimEntries).Concat(Base64EncodingsOf(Encoding.UTF8.GetBytes(secret)));
        var inUrls = UrlEncodingsOf(secret).Where(pattern => pattern.Length >= Math.Min(MinFragmentLength, secret.Length));
        return whole.Concat(inUrls).Concat(parts.Where(static part => part.Length >= MinFragmentLength));
    }

    // Returns the secret as the HTTP tools send it in a path and in a query, as a server decodes that query, and as forms encode it.
    private static string[] UrlEncodingsOf(string secret)
    {
        var sent = secret.Split('#')[0].TrimEnd();
        var decoded = WebUtility.UrlDecode(sent);
        return [NormalizeInUrl("/x", sent), NormalizeInUrl("/?x", sent), decoded, EscapeForJson(decoded), WebUtility.UrlEncode(secret)];
    }

    private static string NormalizeInUrl(string prefix, string text) =>
        Uri.TryCreate($"http://host{prefix}{text}", UriKind.Absolute, out var url) && url.PathAndQuery.Length > prefix.Length
            ? url.PathAndQuery[prefix.Length..]
            : "";

    // Base64 encodes groups of three bytes, and the secret can start at any position in a group.
    private static IEnumerable<string> Base64EncodingsOf(byte[] bytes) =>
        Enumerable.Range(0, Math.Min(3, bytes.Length)).Select(skip => Convert.ToBase64String(bytes, skip, (bytes.Length - skip) / 3 * 3));
}
