namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>
/// Parses the tokens of a CEL expression into a tree of <c>Term</c> nodes, by recursive descent. It recurses only into brackets, whose
/// depth the lexer has limited. Anything that repeats without brackets, such as a series of operators, is parsed by a loop into one flat
/// node.
/// </summary>
internal sealed class Parser(TokenReader tokens, Names names)
{
    // The binary operators, from the lowest precedence to the highest.
    private static readonly string[][] LoosestFirst =
        [["||"], ["&&"], ["==", "!=", "<", "<=", ">", ">=", "in"], ["+", "-"], ["*", "/", "%"]];

    public Term ReadAll()
    {
        var term = ReadExpression();
        return tokens.Next.Kind == TokenKind.End ? term : throw tokens.Unexpected("an operator");
    }

    private Term ReadExpression()
    {
        var branches = new List<(Term, int, Term)>();
        var term = ReadBinary(0);
        while (tokens.Next.Text == "?")
        {
            branches.Add((term, tokens.Take().At, ReadBinary(0)));
            tokens.Expect(":");
            term = ReadBinary(0);
        }
        return branches.Count == 0 ? term : new Choice([.. branches], term);
    }

    private Term ReadBinary(int level)
    {
        if (level == LoosestFirst.Length) return ReadUnary();
        var (first, links) = (ReadBinary(level + 1), new List<Link>());
        while (LoosestFirst[level].Contains(tokens.Next.Text))
        {
            var (symbol, right) = (tokens.Take(), ReadBinary(level + 1));
            links.Add(symbol.Text is "||" or "&&"
                ? new LogicLink(symbol.At, Decisive: symbol.Text == "||", right)
                : new BinaryLink(symbol.At, symbol.Text, right));
        }
        return Chain.Of(first, links);
    }

    private Term ReadUnary()
    {
        var signs = new Stack<Link>();

        // A minus sign directly before a number is part of the literal.
        while (tokens.Next.Text == "!" || (tokens.Next.Text == "-" && tokens.Peek(1).Kind != TokenKind.Number))
            signs.Push(new UnaryLink(tokens.Next.At, tokens.Take().Text));
        var (first, links) = (ReadPrimary(), new List<Link>());
        while (tokens.Next.Text is "." or "[") links.Add(tokens.TryTake(".") ? ReadMember() : ReadIndex());
        return Chain.Of(first, [.. links, .. signs]);
    }

    private IndexLink ReadIndex() => new(tokens.Take().At, ReadUntil("]"));

    private Link ReadMember()
    {
        var name = tokens.ExpectWord("the name of a field");
        if (!tokens.TryTake("(")) return new IndexLink(name.At, new Literal(name.Text));
        Calls.CheckKnown(name);
        return LoopForm.Find(name.Text) is { } form ? ReadLoop(name, form) : Calls.Method(name, ReadMany(ReadExpression, ")"));
    }

    private LoopLink ReadLoop(Token name, LoopForm form)
    {
        var slot = names.NextSlot;
        while (names.NextSlot - slot < form.NamesMax && tokens.Next.Kind == TokenKind.Word && tokens.Peek(1).Text == ",")
        {
            names.Declare(tokens.Take(), slot);
            tokens.Take();
        }
        var count = names.NextSlot - slot;
        if (count < form.NamesMin) throw form.Misused(name);
        var terms = ReadMany(ReadExpression, ")");
        if (terms.Length == 0 || terms.Length > form.TermsMax) throw form.Misused(name);
        names.Forget(slot);
        return form.Kind == LoopKind.Filter
            ? new LoopLink(name.At, form, slot, HasKey: false, terms[0], new Local(slot))
            : new LoopLink(name.At, form, slot, HasKey: count == 2, terms.Length == 2 ? terms[0] : null, terms[^1]);
    }

    private Term ReadPrimary() => tokens.Next.Kind switch
    {
        TokenKind.Number => new Literal(NumberLiteral.Read(tokens.Take(), negative: false)),
        TokenKind.String => new Literal(StringLiteral.Read(tokens.Take())),
        TokenKind.Variable => names.Use(tokens.Take()),
        TokenKind.Word => ReadWord(tokens.Take()),
        _ when tokens.TryTake("-") => new Literal(NumberLiteral.Read(tokens.Take(), negative: true)),
        _ when tokens.TryTake("(") => ReadUntil(")"),
        _ when tokens.TryTake("[") => new ListTerm(ReadMany(ReadExpression, "]")),
        _ when tokens.Next.Text == "{" => new MapTerm(tokens.Take().At, ReadMany(() => (ReadUntil(":"), ReadExpression()), "}")),
        _ => throw tokens.Unexpected("a value"),
    };

    private Term ReadWord(Token word)
    {
        if (tokens.Next.Text != "(")
        {
            if (names.Find(word.Text) is { } known) return known;
            if (word.Text is not ("math" or "strings") || !tokens.TryTake(".")) throw names.Unknown(tokens);
            word = word with { Text = $"{word.Text}.{tokens.ExpectWord("the name of a function").Text}" };
        }
        Calls.CheckKnown(word);
        if (LoopForm.Find(word.Text) is { } form) throw form.Misused(word);
        tokens.Expect("(");
        return Calls.Global(word, ReadMany(ReadExpression, ")"));
    }

    private Term ReadUntil(string close)
    {
        var term = ReadExpression();
        tokens.Expect(close);
        return term;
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
