using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// Defines the variables of the document language, and how variables, secrets and expressions are encoded in stored strings. Each is stored
/// like a reference to a task's output, whose ID starts with a character that no real ID has: <c>$OUTPUT[@ITEM]</c>,
/// <c>$OUTPUT[!secret]</c> or <c>$OUTPUT[=length]expression</c>. A document of an older format can't contain these forms, so a stored
/// string has the same meaning in every format.
/// </summary>
internal static class Variables
{
    // These characters start `ValueReference.Task` if the reference isn't to a task.
    public const char VariablePrefix = '@', SecretPrefix = '!', ExpressionPrefix = '=';

    public const string Input = "INPUT", Output = "OUTPUT", State = "STATE", Run = "RUN";

    public const string Item = "ITEM", Index = "INDEX", Error = "ERROR", Results = "RESULTS", Group = "GROUP", Undo = "UNDO";

    /// <summary>
    /// The headers of the submission, which clients use in the keys of concurrency and rate limits. Unlike <c>$INPUT</c> or <c>$RUN</c>,
    /// this variable isn't enough to make <c>${{ }}</c> an expression where it would otherwise be literal text.
    /// </summary>
    public const string Headers = "HEADERS";

    public const string SecretMarker = "$SECRET[";

    public static ValueReference OfExpression(string text) => new(ExpressionPrefix + text, []);

    /// <summary>Returns the variables that a reference reads. The list is empty if the reference is a malformed expression.</summary>
    public static IReadOnlyList<ExpressionVariable> ReadBy(ValueReference reference) => reference.Task switch
    {
        [] => [new(Input, null)],
        [ExpressionPrefix, .. var text] => Expression.Parse(text, out _)?.Variables ?? [],
        [VariablePrefix, .. var name] => [new(name, null)],
        [SecretPrefix, ..] => [],
        var task => [new(Output, task)],
    };

    /// <summary>
    /// Reads the expression that follows <c>$OUTPUT[=length]</c>, and replaces the length in <c>task</c> with it. Returns false if the
    /// length is invalid.
    /// </summary>
    public static bool TryReadExpression(ref string task, ReadOnlySpan<char> text, ref int at)
    {
        if (!int.TryParse(task.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var length) || length > text.Length - at)
            return false;
        task = $"{ExpressionPrefix}{text.Slice(at, length)}";
        at += length;
        return true;
    }

    /// <summary>Formats the part of a reference before its path, either in the stored syntax or as users write it.</summary>
    public static string Write(string task, bool asWritten) => (task, asWritten) switch
    {
        ([], _) => ValueReference.InputMarker,
        ([ExpressionPrefix, .. var text], false) => $"{ValueReference.OutputMarker}{ExpressionPrefix}{text.Length}]{text}",
        ([ExpressionPrefix, .. var text], _) => "${{ " + text + " }}",
        ([VariablePrefix, .. var name], true) => "$" + name,
        ([SecretPrefix, .. var name], true) => $"{SecretMarker}{name}]",
        _ => $"{ValueReference.OutputMarker}{task}]",
    };
}
