using Swim.Core.Workflows.Expressions.Functions;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>
/// Checks the name and the number of arguments of a function call while an expression is parsed, and builds the call's syntax node.
/// </summary>
internal static class Calls
{
    /// <summary>The names of all functions and macros.</summary>
    public static IReadOnlyList<string> Known { get; } =
        [.. FunctionTable.All.Select(function => function.Name), .. LoopForm.All.Select(form => form.Name), "has", "default"];

    public static void CheckKnown(Token name)
    {
        if (!Known.Contains(name.Text)) throw name.Fault($"The function {name.Shown} is unknown", Hints.ForFunction(name.Text, Known));
    }

    /// <summary>Binds a call of the form <c>f(x, y)</c>. The name must be known.</summary>
    public static Term Global(Token name, Term[] arguments)
    {
        if (name.Text == "has" && arguments is [Chain { Links: [.. var path, IndexLink last] } chain])
            return new Chain(chain.First, [.. path, new HasLink(last.At, last.Key)]);
        var link = Bind(name, [.. arguments.Skip(1)], arguments.Length, beforeDot: 0);
        return new Chain(arguments[0], [link]);
    }

    /// <summary>Binds a call of the form <c>x.f(y)</c>. The name must be known.</summary>
    public static Link Method(Token name, Term[] arguments) => Bind(name, arguments, arguments.Length, beforeDot: 1);

    // argumentCount is the number of arguments in the parentheses. receiverCount is 1 for x.f(y), and 0 for f(x, y).
    private static Link Bind(Token name, Term[] others, int written, int beforeDot)
    {
        if (name.Text == "has") throw name.Fault("has() takes one field, as in has($INPUT.name)");
        if (name.Text == "default")
        {
            CheckCount(name, written, 2 - beforeDot, 2 - beforeDot);
            return new DefaultLink(name.At, others[0]);
        }
        var function = FunctionTable.Find(name.Text)!;
        var most = function.Parameters.Length - beforeDot;
        if (!function.Gathers || written == 0) CheckCount(name, written, most - function.Optional, most);
        return new CallLink(name.At, function, others);
    }

    private static void CheckCount(Token name, int written, int least, int most)
    {
        if (written >= least && written <= most) return;
        var wanted = least < most ? $"{least} or {most} arguments" : most == 1 ? "1 argument" : $"{most} arguments";
        throw name.Fault($"{name.Text}() takes {wanted} here, not {written}");
    }
}
