namespace Swim.Core.Workflows;

/// <summary>
/// An evaluation error, represented as a value because CEL ignores some errors: <c>1 / 0 == 1 || true</c> is true. An error is never stored
/// in a list or map. Most errors are never displayed, so the message is built only on demand.
/// </summary>
internal sealed class ErrorValue(Func<string> cause) : Value
{
    public ErrorValue(string cause) : this(() => cause)
    {
    }

    public override ValueKinds Kind => ValueKinds.None;

    /// <summary>True if a field, key or index doesn't exist. This is the only error that <c>default</c> replaces.</summary>
    public bool IsMissing { get; init; }

    public Func<string>? Hint { get; init; }

    /// <summary>The index in the expression's text of the operation that failed.</summary>
    public int? At { get; set; }

    /// <summary>Returns an error that says that the value has the wrong type, or the value itself if it is already an error.</summary>
    public static ErrorValue WrongType(string operation, ValueKinds kinds, Value actual) =>
        actual as ErrorValue ?? new(() => $"{operation} needs {kinds.Describe()}, not {actual.Describe()}");

    public static ErrorValue IsNot(string text, string expected) => new(() => $"'{DocumentPath.Shorten(text)}' is not {expected}");

    public string ToMessage() =>
        At is { } at ? ExpressionException.FormatMessage(at, cause(), Hint?.Invoke() ?? "").ToString() : cause() + ".";
}
