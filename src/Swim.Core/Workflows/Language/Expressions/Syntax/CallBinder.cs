namespace Swim.Core.Workflows;

/// <summary>
/// Checks the name and the number of arguments of a function call while an expression is parsed, and builds the call's syntax node.
/// </summary>
internal static class CallBinder
{
    /// <summary>The names of all functions and macros.</summary>
    public static IReadOnlyList<string> KnownNames { get; } =
        [.. FunctionTable.All.Select(function => function.Name), .. LoopMacro.All.Select(form => form.Name), "has", "default"];

    public static void CheckKnown(Token name)
    {
        if (!KnownNames.Contains(name.Text))
            throw name.Error($"The function {name.DisplayText} is unknown", SyntaxHints.ForFunction(name.Text, KnownNames));
    }

    /// <summary>Binds a call of the form <c>f(x, y)</c>. The name must be known.</summary>
    public static SyntaxNode BindGlobal(Token name, SyntaxNode[] arguments)
    {
        // In has(a.b), the last lookup is replaced by a test of whether the field exists.
        if (name.Text == "has" && arguments is [ChainNode { Links: [.. var path, IndexLink last] } chain])
            return new ChainNode(chain.First, [.. path, new HasLink(last.At, last.Key)]);
        var link = Bind(name, [.. arguments.Skip(1)], arguments.Length, receiverCount: 0);
        return new ChainNode(arguments[0], [link]);
    }

    /// <summary>Binds a call of the form <c>x.f(y)</c>. The name must be known.</summary>
    public static ChainLink BindMethod(Token name, SyntaxNode[] arguments) => Bind(name, arguments, arguments.Length, receiverCount: 1);

    // argumentCount is the number of arguments in the parentheses. receiverCount is 1 for x.f(y), and 0 for f(x, y).
    private static ChainLink Bind(Token name, SyntaxNode[] otherArguments, int argumentCount, int receiverCount)
    {
        if (name.Text == "has") throw name.Error("has() takes one field, as in has($INPUT.name)");
        if (name.Text == "default")
        {
            CheckCount(name, argumentCount, 2 - receiverCount, 2 - receiverCount);
            return new DefaultLink(name.At, otherArguments[0]);
        }
        var function = FunctionTable.Find(name.Text)!;
        var max = function.Parameters.Length - receiverCount;
        if (!function.IsVariadic || argumentCount == 0) CheckCount(name, argumentCount, max - function.OptionalCount, max);
        return new CallLink(name.At, function, otherArguments);
    }

    private static void CheckCount(Token name, int argumentCount, int min, int max)
    {
        if (argumentCount >= min && argumentCount <= max) return;
        var expected = min < max ? $"{min} or {max} arguments" : max == 1 ? "1 argument" : $"{max} arguments";
        throw name.Error($"{name.Text}() takes {expected} here, not {argumentCount}");
    }
}
