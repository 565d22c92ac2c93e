namespace Swim.Core.Workflows;

/// <summary>Specifies what the strings in the current part of a document may use, in addition to task outputs and the input.</summary>
[Flags]
internal enum Scope
{
    None = 0,

    /// <summary><c>$ITEM</c> and <c>$INDEX</c>, inside a <c>foreach</c> or <c>matrix</c> loop.</summary>
    Item = 1,

    /// <summary><c>$ERROR</c>, inside <c>on_failure</c> and <c>finally</c>.</summary>
    Error = 2,

    /// <summary><c>$RESULTS</c> and <c>$GROUP</c>, inside <c>aggregate</c> and <c>fallback</c>.</summary>
    Results = 4,

    /// <summary><c>$SECRET[name]</c>, inside a tool's arguments.</summary>
    Secrets = 8,

    /// <summary>
    /// Every <c>${{ }}</c> is an expression. This applies inside loops, groups, stages, waits, compensations and cleanup tasks, and in the
    /// input of <c>run</c>. Without this flag, <c>${{ }}</c> is an expression only if it contains a variable such as <c>$INPUT</c>, and is
    /// literal text otherwise, as it is in a document without control flow.
    /// </summary>
    Expressions = 16,

    /// <summary><c>$UNDO</c>, inside <c>compensate</c>.</summary>
    Undo = 32,
}

/// <summary>Determines which variables are available in a <c>Scope</c>.</summary>
internal static class ScopeRules
{
    /// <summary>
    /// The variables that exist only in some scopes. Outside its scope, such a name is an error in an expression, and literal text in an
    /// ordinary string.
    /// </summary>
    public static readonly string[] ScopedVariables =
        [Variables.Item, Variables.Index, Variables.Error, Variables.Results, Variables.Group, Variables.Undo];

    private static readonly string[] GlobalVariables = [Variables.Input, Variables.Output, Variables.State, Variables.Run];

    /// <summary>Returns an error message if an expression can't use the variable in this scope, or null if it can.</summary>
    public static Wording? ValidateVariable(this Scope scope, string name) => name switch
    {
        Variables.Item or Variables.Index => scope.HasFlag(Scope.Item) ? null
            : new($"${name} has a value only in the tasks of a 'foreach' or 'matrix': move it there."),
        Variables.Error =>
            scope.HasFlag(Scope.Error) ? null : new("$ERROR has a value only in 'finally' and 'on_failure': use $STATE[task]."),
        Variables.Results or Variables.Group => scope.HasFlag(Scope.Results) ? null
            : new($"${name} has a value only in 'aggregate' and 'fallback': use $OUTPUT[task]."),
        Variables.Undo => scope.HasFlag(Scope.Undo) ? null : new("$UNDO has a value only in 'compensate': move it there."),
        "SECRET" => "An expression cannot read a secret: write $SECRET[name] outside ${{ }}, in the arguments of a tool.",
        // $HEADERS is valid everywhere. It isn't in `GlobalVariables`, so it is never suggested for a misspelled name.
        Variables.Headers => null,
        _ when GlobalVariables.Contains(name) => null,
        _ => $"There is no variable ${DocumentPath.Shorten(name)}."
            + Wording.Near("$" + name, GlobalVariables.Concat(ScopedVariables).Select(static known => "$" + known)),
    };
}
