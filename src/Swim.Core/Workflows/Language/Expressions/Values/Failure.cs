using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>
/// An evaluation error, represented as a value because CEL ignores some errors: <c>1 / 0 == 1 || true</c> is true. An error is never stored
/// in a list or map. Most errors are never displayed, so the message is built only on demand.
/// </summary>
internal sealed class Failure(Func<string> cause) : Value
{
    public Failure(string cause) : this(() => cause)
    {
    }

    public override Kinds Kind => Kinds.None;

    /// <summary>True if a field, key or index doesn't exist. This is the only error that <c>default</c> replaces.</summary>
    public bool IsMissing { get; init; }

    public Func<string>? Hint { get; init; }

    /// <summary>The index in the expression's text of the operation that failed.</summary>
    public int? At { get; set; }

    /// <summary>Returns an error that says that the value has the wrong type, or the value itself if it is already an error.</summary>
    public static Failure Needs(string who, Kinds kinds, Value found) =>
        found as Failure ?? new(() => $"{who} needs {kinds.Describe()}, not {found.Describe()}");

    public static Failure IsNot(string text, string what) => new(() => $"'{DocumentPath.Shorten(text)}' is not {what}");

    public string Sentence() =>
        At is { } at ? ExpressionException.Sentence(at, cause(), Hint?.Invoke() ?? "").ToString() : cause() + ".";
}
