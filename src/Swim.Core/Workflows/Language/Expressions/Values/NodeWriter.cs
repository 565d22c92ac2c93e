using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts the result of an expression to a <c>DocumentNode</c>, and charges the budget for its size. A value that occurs several times is
/// charged each time, because it will be serialized each time. If <paramref name="forText"/> is true, the charge includes the cost of
/// converting the result to JSON text.
/// </summary>
internal sealed class NodeWriter(StepBudget budget, bool forText = false)
{
    private const int TextSteps = 8;

    /// <summary>The reason why <see cref="Write"/> returned null.</summary>
    public ErrorValue? Error { get; private set; }

    public DocumentNode? Write(Value value, int depth = 0)
    {
        if (value is ErrorValue error) return Fail(error);
        if (value.Source is { } source) return ChargeForTree(source, depth);
        budget.ChargeElements(1);
        return value switch
        {
            ListValue list => WriteList(list, depth),
            MapValue map => WriteMap(map, depth),
            NullValue => DocumentNode.Null(0, 0),
            BoolValue boolean => DocumentNode.Boolean(boolean.IsTrue, 0, 0),
            NumberValue number => WriteNumber(number),
            _ => ChargeForTree(DocumentNode.Text(ScalarText.Of(value, budget), 0, 0), depth),
        };
    }

    private DocumentNode? WriteNumber(NumberValue number)
    {
        var text = ScalarText.Of(number, budget);
        return double.IsFinite(number.Real) && JsonNumber.Holds(text)
            ? ChargeForTree(DocumentNode.Number(text, 0, 0), 0)
            : Fail(ErrorValue.IsNot(text, "a number that a result can hold"));
    }

    private DocumentNode? WriteList(ListValue list, int depth)
    {
        budget.ChargeNesting(depth);
        budget.Spend(list.Count);
        var items = new DocumentNode[list.Count];
        for (var i = 0; i < items.Length; i++)
        {
            if (Write(list[i], depth + 1) is not { } item) return null;
            items[i] = item;
        }
        return DocumentNode.List(items, 0, 0);
    }

    private DocumentNode? WriteMap(MapValue map, int depth)
    {
        budget.ChargeNesting(depth);
        var members = new List<DocumentMember>();
        foreach (var (key, value) in map.Entries)
        {
            var name = ScalarText.Of(key, budget);
            ChargeForName(name, map.Count);
            if (key is not TextValue && map.Find(name) is not null) return Fail(MapValue.DuplicateKeyError(key));
            if (Write(value, depth + 1) is not { } node) return null;
            members.Add(new DocumentMember(name, 0, 0, node));
        }
        return DocumentNode.Map(members, 0, 0);
    }

    /// <summary>Charges for an existing tree, which is reused without being copied, and returns it.</summary>
    private DocumentNode ChargeForTree(DocumentNode node, int depth)
    {
        budget.ChargeNewText(node.Written.Length);
        if (forText) ChargeForEscapes(node.Written);
        if (forText && node.Kind == DocumentKind.Number) NumberText.ChargeExactParse(node.Written, budget);
        if (node.Kind is not (DocumentKind.List or DocumentKind.Map)) return node;
        budget.ChargeNesting(depth);
        for (var i = 0; i < node.Items.Count; i++) ChargeForTree(node.Items[i], depth + 1);
        for (var i = 0; i < node.Members.Count; i++)
        {
            ChargeForName(node.Members[i].Name, node.Members.Count);
            ChargeForTree(node.Members[i].Value, depth + 1);
        }
        return node;
    }

    private void ChargeForName(string name, int memberCount)
    {
        budget.ChargeNewText(name.Length);
        if (!forText) return;
        budget.Spend(int.Log2(memberCount));
        ChargeForEscapes(name);
    }

    private void ChargeForEscapes(string text) =>
        budget.Spend(TextSteps * (1L + text.Count(character => character is < ' ' or '"' or '\\')));

    private DocumentNode? Fail(ErrorValue error)
    {
        Error = error;
        return null;
    }
}
