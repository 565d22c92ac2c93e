using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Node.Secrets;

/// <summary>
/// Keeps the secrets of an attempt out of what it reports: as they are, line by line, and as JSON, URLs and base64 write them. Guards
/// against accidents, not against a program that wants to tell.
/// </summary>
internal sealed class SecretMask(IEnumerable<string> secrets)
{
    /// <summary>A part or an encoding of a secret counts from this length on; shorter ones occur by chance.</summary>
    public const int DistinctLength = 8;

    public static readonly SecretMask None = new([]);

    public static readonly TaskFailure InOutput = new(
        "SECRET_IN_OUTPUT", "The output or checkpoint contains a secret, so it was not stored. Keep the task from returning it. "
        + "A very short secret may be there by chance.", false);

    private readonly byte[][] _forms =
        [.. secrets.SelectMany(FormsOf).Distinct().OrderByDescending(static form => form.Length).Select(Encoding.UTF8.GetBytes)];

    /// <summary>How far back a secret can begin that ends in new bytes.</summary>
    public int Reach => _forms.Length == 0 ? 0 : _forms[0].Length - 1;

    public static string InJson(string text) => CanonicalJson.ToText(JsonValue.Create(text))[1..^1];

    public bool IsIn(ReadOnlyMemory<byte> bytes) => Array.Exists(_forms, form => bytes.Span.IndexOf(form) >= 0);

    /// <summary>Overwrites each secret with stars. True where there was one.</summary>
    public bool Hide(Span<byte> bytes) => Hide(bytes, int.MaxValue);

    /// <summary>Also hides the beginnings of secrets: messages are cut anywhere.</summary>
    public string Hide(string text)
    {
        if (_forms.Length == 0) return text;
        var bytes = Encoding.UTF8.GetBytes(text);
        return Hide(bytes) | Hide(bytes, DistinctLength) ? Encoding.UTF8.GetString(bytes) : text;
    }

    public TaskFailure Hide(TaskFailure failure) => failure with { Code = Hide(failure.Code), Message = Hide(failure.Message) };

    public ToolOutcome Guard(ToolOutcome outcome) =>
        (outcome.Failure ?? (IsIn(outcome.OutputJson) ? InOutput : null)) is { } failure && _forms.Length > 0
        ? ToolOutcome.Failed(Hide(failure.Code), Hide(failure.Message), failure.Retryable, failure.RetryAfter)
        : outcome;

    /// <summary>How many of the last bytes may be the beginning of a secret.</summary>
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

    // As the HTTP tools send it in a path and in a query, as a server reads that query, and as forms write it.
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

    // It may begin at any of three places within a group.
    private static IEnumerable<string> InBase64(byte[] bytes) =>
        Enumerable.Range(0, Math.Min(3, bytes.Length)).Select(skip => Convert.ToBase64String(bytes, skip, (bytes.Length - skip) / 3 * 3));
}
