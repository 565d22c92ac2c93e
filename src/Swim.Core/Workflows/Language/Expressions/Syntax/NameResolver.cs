namespace Swim.Core.Workflows;

/// <summary>
/// Assigns numbered slots to variables while an expression is parsed, so that evaluation needs no lookups by name. It handles both document
/// variables such as <c>$INPUT</c>, and the variables of looping macros.
/// </summary>
internal sealed class NameResolver
{
    private readonly List<string> _locals = [];

    public List<ExpressionVariable> Variables { get; } = [];

    /// <summary>The slot of the next loop variable to be declared.</summary>
    public int NextSlot => _locals.Count;

    public void Declare(Token name, int firstSlot)
    {
        if (name.Text is "true" or "false" or "null" or "in" || _locals.LastIndexOf(name.Text) >= firstSlot)
            throw name.Error($"The name {name.DisplayText} is taken");
        _locals.Add(name.Text);
    }

    /// <summary>Removes a loop's variables when the loop's scope ends.</summary>
    public void EndScope(int firstSlot) => _locals.RemoveRange(firstSlot, _locals.Count - firstSlot);

    public SyntaxNode? Find(string word) => word switch
    {
        "true" or "false" => new LiteralNode(word == "true"),
        "null" => new LiteralNode(new NullValue()),
        _ => _locals.LastIndexOf(word) is >= 0 and var slot ? new LocalNode(slot) : null,
    };

    public SyntaxNode ResolveVariable(Token token)
    {
        var parts = token.Text[1..].Split('[', ']');
        var variable = new ExpressionVariable(parts[0], parts.ElementAtOrDefault(1));
        if (!Variables.Contains(variable)) Variables.Add(variable);
        return new VariableNode(Variables.IndexOf(variable));
    }

    /// <summary>Returns the error for an unknown name that was just consumed, with the most specific hint that applies.</summary>
    public ExpressionException UnknownNameError(TokenReader tokens)
    {
        var word = tokens.Peek(-1);

        // Detects a.b-c, in which b-c was probably meant as one field name.
        var isAfterHyphen = tokens.Peek(-2).Text == "-" && tokens.Peek(-2).At == word.At - 1 && tokens.Peek(-4).Text == ".";
        Wording[] hints =
        [
            isAfterHyphen ? $" A field with a hyphen stands in brackets: ['{tokens.Peek(-3).Text}-{word.Text}']." : "",
            SyntaxHints.For(word.Text),
            Wording.Asking(SyntaxHints.Variable(word.Text, tokens.Next.Text == "." ? tokens.Peek(1).Text : "")),
            Wording.Near(word.Text, [.. _locals, "true", "false", "null"]),
            " A string stands in quotes, and a variable begins with $.",
        ];
        return word.Error($"The name {word.DisplayText} is unknown", hints.First(static hint => !hint.IsEmpty));
    }
}
