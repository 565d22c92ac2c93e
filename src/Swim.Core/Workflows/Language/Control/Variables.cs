using System.Globalization;
using Swim.Core.Workflows.Expressions;

namespace Swim.Core.Workflows.Control;

/// <summary>
/// Variables, secrets and expressions in stored strings. They stand in the place of a task's ID, behind a sign that no ID has:
/// <c>$OUTPUT[@ITEM]</c>, <c>$OUTPUT[!secret]</c>, <c>$OUTPUT[=length]expression</c>. No document of a lower level can contain these, so
/// a string means the same at every level.
/// </summary>
internal static class Variables
{
    public const char Variable = '@', Secret = '!', Formula = '=';

    public const string Input = "INPUT", Output = "OUTPUT", State = "STATE", Run = "RUN";

    public const string Item = "ITEM", Index = "INDEX", Error = "ERROR", Results = "RESULTS", Group = "GROUP", Undo = "UNDO";

    /// <summary>Clients use it in the keys of limits. By itself, it doesn't make <c>${{ }}</c> an expression.</summary>
    public const string Headers = "HEADERS";

    public const string SecretMarker = "$SECRET[";

    public static ValueReference OfExpression(string text) => new(Formula + text, []);

    /// <summary>What a reference reads; nothing where its expression is malformed.</summary>
    public static IReadOnlyList<ExpressionVariable> In(ValueReference reference) => reference.Task switch
    {
        [] => [new(Input, null)],
        [Formula, .. var text] => Expression.Parse(text, out _)?.Variables ?? [],
        [Variable, .. var name] => [new(name, null)],
        [Secret, ..] => [],
        var task => [new(Output, task)],
    };

    /// <summary>Reads the expression behind its length; false where there is none.</summary>
    public static bool TryReadExpression(ref string task, ReadOnlySpan<char> text, ref int at)
    {
        if (!int.TryParse(task.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var length) || length > text.Length - at)
            return false;
        task = $"{Formula}{text.Slice(at, length)}";
        at += length;
        return true;
    }

    /// <summary>What stands before the path, as it is stored or as people write it.</summary>
    public static string Write(string task, bool asWritten) => (task, asWritten) switch
    {
        ([], _) => ValueReference.InputMarker,
        ([Formula, .. var text], false) => $"{ValueReference.OutputMarker}{Formula}{text.Length}]{text}",
        ([Formula, .. var text], _) => "${{ " + text + " }}",
        ([Variable, .. var name], true) => "$" + name,
        ([Secret, .. var name], true) => $"{SecretMarker}{name}]",
        _ => $"{ValueReference.OutputMarker}{task}]",
    };
}
