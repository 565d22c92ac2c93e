using System.Text.RegularExpressions;
using Swim.Client;
using Swim.Client.Security;
using Swim.Client.Syntax;
using Swim.Node.Configuration;

namespace Swim.Cli;

/// <summary>
/// Finds mistakes in <c>SWIM_</c> variables that would otherwise go unnoticed. For example, ignoring <c>swim_tls=on</c> would start a node
/// without TLS. Other unknown names are allowed, because Kubernetes and scripts set many.
/// </summary>
internal static partial class EnvironmentCheck
{
    private static readonly string[] Known =
    [
        .. NodeSettings.All.Select(static setting => setting.Variable),
        ConnectionOptions.ServerVariable, ConnectionOptions.ContextVariable, Credential.Variable, Credential.FileVariable,
    ];

    /// <summary>Returns a message for each mistake. Typos count only for a node, because a script may have similar names.</summary>
    public static IEnumerable<string> FindErrors(Terminal terminal, bool startsNode)
    {
        foreach (var name in Known.Where(name => QuotedText.IsQuoted(terminal.Environment(name))))
            yield return $"{name} {QuotedText.Error}";
        foreach (var name in terminal.VariableNames.Except(Known).Order(StringComparer.Ordinal))
        {
            if (SwimName().Match(name) is not { Success: true } match) continue;
            var word = match.Value.ToUpperInvariant();
            var meant = Known.Contains(word) ? word
                : startsNode && !IsServiceLink(word, terminal.Environment(name)) ? Array.Find(Known, known => IsTypo(word, known)) : null;
            // If the real variable is set too, nothing is lost. On Windows, where names ignore case, both may be the same variable.
            if (meant is not null && terminal.Environment(meant) is null)
                yield return $"The environment variable '{Visible(name)}' would be ignored. Name it exactly {meant}, or unset it.";
        }
    }

    // One wrong, missing or extra letter, or two swapped letters.
    private static bool IsTypo(string word, string known) =>
        EditDistance.Between(word, known) is var edits && (edits == 1 || (edits == 2 && word.Order().SequenceEqual(known.Order())));

    // For a service named swim-rpc, Kubernetes sets SWIM_RPC_PORT=tcp://10.96.0.7:7400 in every container.
    private static bool IsServiceLink(string name, string? value) =>
        name.EndsWith("_PORT", StringComparison.Ordinal) && value?.Contains("://", StringComparison.Ordinal) == true;

    private static string Visible(string name) =>
        string.Concat(name.Select(static c => c is >= ' ' and <= '~' ? $"{c}" : $"\\u{(int)c:X4}"));

    // An env file may put a byte order mark, "export", a quote or spaces around a name.
    [GeneratedRegex(@"\bSWIM_\w+(?=\s*$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SwimName();
}
