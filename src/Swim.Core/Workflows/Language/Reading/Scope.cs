using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>What may stand in the strings that are being read, beside outputs and the input.</summary>
[Flags]
internal enum Scope
{
    None = 0,
    Item = 1,
    Error = 2,
    Results = 4,
    Secrets = 8,

    /// <summary><c>${{ }}</c> is an expression even without a variable. Elsewhere that is text, as at lower levels.</summary>
    Expressions = 16,
    Undo = 32,
}

/// <summary>Which variable has a value where.</summary>
internal static class Scopes
{
    /// <summary>The variables that are text outside their scope.</summary>
    public static readonly string[] Scoped =
        [Variables.Item, Variables.Index, Variables.Error, Variables.Results, Variables.Group, Variables.Undo];

    private static readonly string[] Everywhere = [Variables.Input, Variables.Output, Variables.State, Variables.Run];

    /// <summary>Why a variable cannot be used here; null where it can.</summary>
    public static Wording? WhyNot(this Scope scope, string name) => name switch
    {
        Variables.Item or Variables.Index => scope.HasFlag(Scope.Item) ? null
            : new($"${name} has a value only in the tasks of a 'foreach' or 'matrix': move it there."),
        Variables.Error =>
            scope.HasFlag(Scope.Error) ? null : new("$ERROR has a value only in 'finally' and 'on_failure': use $STATE[task]."),
        Variables.Results or Variables.Group => scope.HasFlag(Scope.Results) ? null
            : new($"${name} has a value only in 'aggregate' and 'fallback': use $OUTPUT[task]."),
        Variables.Undo => scope.HasFlag(Scope.Undo) ? null : new("$UNDO has a value only in 'compensate': move it there."),
        "SECRET" => "An expression cannot read a secret: write $SECRET[name] outside ${{ }}, in the arguments of a tool.",
        Variables.Headers => null,
        _ when Everywhere.Contains(name) => null,
        _ => $"There is no variable ${DocumentPath.Shorten(name)}."
            + Wording.Near("$" + name, Everywhere.Concat(Scoped).Select(static known => "$" + known)),
    };
}
