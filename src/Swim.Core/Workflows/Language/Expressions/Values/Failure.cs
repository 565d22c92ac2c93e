using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>
/// An error as a value, since CEL overlooks some: <c>1 / 0 == 1 || true</c> is true. It is never put into a list or map. Most are
/// never shown, so the words are made only on demand.
/// </summary>
internal sealed class Failure(Func<string> cause) : Value
{
    public Failure(string cause) : this(() => cause)
    {
    }

    public override Kinds Kind => Kinds.None;

    /// <summary>A field, key or index is not there: the one failure that <c>default</c> replaces.</summary>
    public bool IsMissing { get; init; }

    public Func<string>? Hint { get; init; }

    /// <summary>Index in the text of the operation that failed first.</summary>
    public int? At { get; set; }

    /// <summary>The value itself if it has failed; else the complaint about its type.</summary>
    public static Failure Needs(string who, Kinds kinds, Value found) =>
        found as Failure ?? new(() => $"{who} needs {kinds.Describe()}, not {found.Describe()}");

    public static Failure IsNot(string text, string what) => new(() => $"'{DocumentPath.Shorten(text)}' is not {what}");

    public string Sentence() =>
        At is { } at ? ExpressionException.Sentence(at, cause(), Hint?.Invoke() ?? "").ToString() : cause() + ".";
}
