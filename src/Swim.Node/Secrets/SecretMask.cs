using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Node.Secrets;

/// <summary>
/// Masks an attempt's secrets in its logs and errors, and detects them in its output. It recognizes each secret verbatim, line by line, and
/// in its JSON, URL and base64 encodings. It protects against accidental leaks, but not against a program that deliberately reveals a
/// secret.
/// </summary>
internal sealed class SecretMask(IEnumerable<string> secrets)
{
    /// <summary>The minimum length at which a part or an encoding of a secret is masked. Shorter strings would occur by chance.</summary>
    public const int DistinctLength = 8;

    public static readonly SecretMask None = new([]);

    public static readonly TaskFailure InOutput = new(
        "SECRET_IN_OUTPUT", "The output or checkpoint contains a secret, so it was not stored. Keep the task from returning it. "
        + "A very short secret may be there by chance.", false);

    // The byte sequences to search for, longest first.
    private readonly byte[][] _forms =
        [.. secrets.SelectMany(FormsOf).Distinct().OrderByDescending(static form => form.Length).Select(Encoding.UTF8.GetBytes)];

    /// <summary>The number of earlier bytes that must be searched again when new bytes arrive, because a secret can span both.</summary>
    public int Reach => _forms.Length == 0 ? 0 : _forms[0].Length - 1;

    public static string InJson(string text) => CanonicalJson.ToText(JsonValue.Create(text))[1..^1];

    public bool IsIn(ReadOnlyMemory<byte> bytes) => Array.Exists(_forms, form => bytes.Span.IndexOf(form) >= 0);

    /// <summary>Overwrites each secret with asterisks. Returns true if any secret was found.</summary>
    public bool Hide(Span<byte> bytes) => Hide(bytes, int.MaxValue);

    /// <summary>
    /// Masks secrets in text. It also masks the start of a secret, because a message may have been truncated in the middle of one.
    /// </summary>
    public string Hide(string text)
    {
        if (_forms.Length == 0) return text;
        var bytes = Encoding.UTF8.GetBytes(text);
        return Hide(bytes) | Hide(bytes, DistinctLength) ? Encoding.UTF8.GetString(bytes) : text;
    }

    public TaskFailure Hide(TaskFailure failure) => failure with { Code = Hide(failure.Code), Message = Hide(failure.Message) };

    /// <summary>Masks the failure of an outcome. An output that contains a secret is replaced by a failure.</summary>
    public ToolOutcome Guard(ToolOutcome outcome) =>
        (outcome.Failure ?? (IsIn(outcome.OutputJson) ? InOutput : null)) is { } failure && _forms.Length > 0
        ? ToolOutcome.Failed(Hide(failure.Code), Hide(failure.Message), failure.Retryable, failure.RetryAfter)
        : outcome;

    /// <summary>Returns the number of bytes at the end that could be the start of a secret.</summary>
    public int OpenEndOf(ReadOnlySpan<byte> bytes)
    {
        for (var length = Math.Min(Reach, bytes.Length); length > 0; length--)
        {
            foreach (var form in _forms)
            {
                if (form.AsSpan().StartsWith(bytes[^length..])) return length;
            }
        }

        return 0;
    }

    private bool Hide(Span<byte> bytes, int enough)
    {
        var found = false;
        foreach (var form in _forms)
        {
            for (var rest = bytes; rest.IndexOf(form.AsSpan(0, Math.Min(enough, form.Length))) is >= 0 and var at; found = true)
            {
                var length = rest[at..].CommonPrefixLength(form);
                rest.Slice(at, length).Fill((byte)'*');
                rest = rest[(at + length)..];
            }
        }

        return found;
    }

    private static IEnumerable<string> FormsOf(string secret)
    {
        string[] whole =
            [secret, InJson(secret), InJson(InJson(secret)), Uri.EscapeDataString(secret), JsonValue.Create(secret).ToJsonString()[1..^1]];
        var parts = secret.Split('\n', StringSplitOptions.TrimEntries).Concat(InBase64(Encoding.UTF8.GetBytes(secret)));
        var inUrls = InUrls(secret).Where(form => form.Length >= Math.Min(DistinctLength, secret.Length));
        return whole.Concat(inUrls).Concat(parts.Where(static part => part.Length >= DistinctLength));
    }

    // Returns the secret as the HTTP tools send it in a path and in a query, as a server decodes that query, and as forms encode it.
    private static string[] InUrls(string secret)
    {
        var sent = secret.Split('#')[0].TrimEnd();
        var read = WebUtility.UrlDecode(sent);
        return [AsSent("/x", sent), AsSent("/?x", sent), read, InJson(read), WebUtility.UrlEncode(secret)];
    }

    private static string AsSent(string before, string text) =>
        Uri.TryCreate($"http://host{before}{text}", UriKind.Absolute, out var url) && url.PathAndQuery.Length > before.Length
            ? url.PathAndQuery[before.Length..]
            : "";

    // Base64 encodes groups of three bytes, and the secret can start at any position in a group.
    private static IEnumerable<string> InBase64(byte[] bytes) =>
        Enumerable.Range(0, Math.Min(3, bytes.Length)).Select(skip => Convert.ToBase64String(bytes, skip, (bytes.Length - skip) / 3 * 3));
}
