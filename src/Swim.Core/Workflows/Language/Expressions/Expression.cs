namespace Swim.Core.Workflows;

/// <summary>
/// A parsed expression in CEL, the Common Expression Language, as described in docs/reference/expressions.md. Documents use expressions in
/// <c>when</c>, <c>until</c> and <c>${{ }}</c>. An expression is immutable, and the same variables produce the same result or error on
/// every node.
/// </summary>
internal sealed class Expression
{
    private readonly SyntaxNode _root;

    private Expression(SyntaxNode root, IReadOnlyList<ExpressionVariable> variables) => (_root, Variables) = (root, variables);

    /// <summary>The distinct variables that the expression uses, in the order of their first use.</summary>
    public IReadOnlyList<ExpressionVariable> Variables { get; }

    /// <summary>Parses an expression. On an error, returns null and a message that says what is wrong and where.</summary>
    public static Expression? Parse(string text, out string error)
    {
        var expression = Read(text, out var wording);
        error = wording.ToString();
        return expression;
    }

    internal static Expression? Read(string text, out Wording error)
    {
        error = "";
        try
        {
            var names = new NameResolver();
            var root = new ExpressionParser(new TokenReader(Lexer.Read(text)), names).ReadAll();
            return new Expression(root, [.. names.Variables]);
        }
        catch (ExpressionException exception)
        {
            error = exception.Error;
            return null;
        }
    }

    /// <summary>
    /// Returns the index of the <c>}}</c> that closes the embedded expression that starts at <paramref name="start"/>, or -1 if there is
    /// none. Braces in map literals and strings are skipped.
    /// </summary>
    public static int EndOfEmbedded(ReadOnlySpan<char> text, int start)
    {
        var (braceDepth, inComment) = (0, false);
        for (var at = start; at < text.Length; at++)
        {
            if (braceDepth == 0 && text[at..] is ['}', '}', ..]) return at;
            if (inComment || text[at..] is ['/', '/', ..]) inComment = text[at] != '\n';
            else if (text[at] == '{') braceDepth++;
            else if (text[at] == '}' && braceDepth > 0) braceDepth--;

            // For an unterminated string, `End` returns -1, which ends the loop below.
            else if (StringLiteral.Begins(text, at)) at = StringLiteral.End(text, at) - 1;
            if (at < 0) break;
        }
        return -1;
    }

    /// <summary>
    /// Evaluates the expression. On an error, returns null and a message. Each variable is requested at most once, and only if its value is
    /// needed. <c>onSpent</c> receives the cost in steps (see <c>ExpressionLimits</c>), even after an error. <c>canAllocate</c> receives
    /// the estimated bytes allocated so far, and can return false to abort the evaluation.
    /// </summary>
    public DocumentNode? Evaluate(
        Func<ExpressionVariable, DocumentNode> getVariable, out string error, Action<long>? onSpent = null,
        Func<long, bool>? canAllocate = null)
    {
        var evaluation = new EvaluationContext(Variables, getVariable, canAllocate);
        try
        {
            var value = evaluation.Evaluate(_root);
            error = "";

            // If the result is a part of a variable, its existing tree can be returned.
            if (value.Source is { } unchanged) return unchanged;
            var writer = new NodeWriter(evaluation.Budget);
            var result = writer.Write(value);
            error = writer.Error?.ToMessage() ?? "";
            return result;
        }
        catch (ExpressionException exception)
        {
            error = exception.Message;
            return null;
        }
        finally
        {
            onSpent?.Invoke(evaluation.Budget.Spent);
        }
    }
}
