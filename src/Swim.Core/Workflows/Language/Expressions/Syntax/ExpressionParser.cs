namespace Swim.Core.Workflows;

/// <summary>
/// Parses the tokens of a CEL expression into a tree of <c>SyntaxNode</c> nodes, by recursive descent. It recurses only into brackets, whose
/// depth the lexer has limited. Anything that repeats without brackets, such as a series of operators, is parsed by a loop into one flat
/// node.
/// </summary>
internal sealed class ExpressionParser(TokenReader tokens, NameResolver names)
{
    // The binary operators, from the lowest precedence to the highest.
    private static readonly string[][] OperatorsByPrecedence =
        [["||"], ["&&"], ["==", "!=", "<", "<=", ">", ">=", "in"], ["+", "-"], ["*", "/", "%"]];

    public SyntaxNode ReadAll()
    {
        var node = ReadExpression();
        return tokens.Next.Kind == TokenKind.End ? node : throw tokens.Unexpected("an operator");
    }

    private SyntaxNode ReadExpression()
    {
        var branches = new List<(SyntaxNode, int, SyntaxNode)>();
        var node = ReadBinary(0);
        while (tokens.Next.Text == "?")
        {
            branches.Add((node, tokens.Take().At, ReadBinary(0)));
            tokens.Expect(":");
            node = ReadBinary(0);
        }
        return branches.Count == 0 ? node : new ConditionalNode([.. branches], node);
    }

    private SyntaxNode ReadBinary(int level)
    {
        if (level == OperatorsByPrecedence.Length) return ReadUnary();
        var (first, links) = (ReadBinary(level + 1), new List<ChainLink>());
        while (OperatorsByPrecedence[level].Contains(tokens.Next.Text))
        {
            var (symbol, right) = (tokens.Take(), ReadBinary(level + 1));
            links.Add(symbol.Text is "||" or "&&"
                ? new LogicLink(symbol.At, Decisive: symbol.Text == "||", right)
                : new BinaryLink(symbol.At, symbol.Text, right));
        }
        return ChainNode.Of(first, links);
    }

    private SyntaxNode ReadUnary()
    {
        var prefixOperators = new Stack<ChainLink>();

        // A minus sign directly before a number is part of the literal.
        while (tokens.Next.Text == "!" || (tokens.Next.Text == "-" && tokens.Peek(1).Kind != TokenKind.Number))
            prefixOperators.Push(new UnaryLink(tokens.Next.At, tokens.Take().Text));
        var (first, links) = (ReadPrimary(), new List<ChainLink>());
        while (tokens.Next.Text is "." or "[") links.Add(tokens.TryTake(".") ? ReadMember() : ReadIndex());

        // The links apply in order: first the member accesses, and then the prefix operators, from the innermost to the outermost.
        return ChainNode.Of(first, [.. links, .. prefixOperators]);
    }

    private IndexLink ReadIndex() => new(tokens.Take().At, ReadUntil("]"));

    private ChainLink ReadMember()
    {
        var name = tokens.ExpectWord("the name of a field");
        if (!tokens.TryTake("(")) return new IndexLink(name.At, new LiteralNode(name.Text));
        CallBinder.CheckKnown(name);
        return LoopMacro.Find(name.Text) is { } macro ? ReadLoop(name, macro) : CallBinder.BindMethod(name, ReadMany(ReadExpression, ")"));
    }

    private LoopLink ReadLoop(Token name, LoopMacro macro)
    {
        var slot = names.NextSlot;
        while (names.NextSlot - slot < macro.VariablesMax && tokens.Next.Kind == TokenKind.Word && tokens.Peek(1).Text == ",")
        {
            names.Declare(tokens.Take(), slot);
            tokens.Take();
        }
        var count = names.NextSlot - slot;
        if (count < macro.VariablesMin) throw macro.UsageError(name);
        var terms = ReadMany(ReadExpression, ")");
        if (terms.Length == 0 || terms.Length > macro.TermsMax) throw macro.UsageError(name);
        names.EndScope(slot);

        // filter(x, p) is evaluated like map(x, p, x).
        return macro.Kind == LoopKind.Filter
            ? new LoopLink(name.At, macro, slot, HasKey: false, terms[0], new LocalNode(slot))
            : new LoopLink(name.At, macro, slot, HasKey: count == 2, terms.Length == 2 ? terms[0] : null, terms[^1]);
    }

    private SyntaxNode ReadPrimary() => tokens.Next.Kind switch
    {
        TokenKind.Number => new LiteralNode(NumberLiteral.Read(tokens.Take(), negative: false)),
        TokenKind.String => new LiteralNode(StringLiteral.Read(tokens.Take())),
        TokenKind.Variable => names.ResolveVariable(tokens.Take()),
        TokenKind.Word => ReadWord(tokens.Take()),
        _ when tokens.TryTake("-") => new LiteralNode(NumberLiteral.Read(tokens.Take(), negative: true)),
        _ when tokens.TryTake("(") => ReadUntil(")"),
        _ when tokens.TryTake("[") => new ListNode(ReadMany(ReadExpression, "]")),
        _ when tokens.Next.Text == "{" => new MapNode(tokens.Take().At, ReadMany(() => (ReadUntil(":"), ReadExpression()), "}")),
        _ => throw tokens.Unexpected("a value"),
    };

    private SyntaxNode ReadWord(Token word)
    {
        if (tokens.Next.Text != "(")
        {
            if (names.Find(word.Text) is { } known) return known;
            if (word.Text is not ("math" or "strings") || !tokens.TryTake(".")) throw names.UnknownNameError(tokens);
            word = word with { Text = $"{word.Text}.{tokens.ExpectWord("the name of a function").Text}" };
        }
        CallBinder.CheckKnown(word);
        if (LoopMacro.Find(word.Text) is { } macro) throw macro.UsageError(word);
        tokens.Expect("(");
        return CallBinder.BindGlobal(word, ReadMany(ReadExpression, ")"));
    }

    private SyntaxNode ReadUntil(string close)
    {
        var node = ReadExpression();
        tokens.Expect(close);
        return node;
    }

    private T[] ReadMany<T>(Func<T> read, string close)
    {
        var items = new List<T>();
        while (tokens.Next.Text != close)
        {
            items.Add(read());
            if (!tokens.TryTake(",")) break;
        }
        tokens.Expect(close);
        return [.. items];
    }
}
