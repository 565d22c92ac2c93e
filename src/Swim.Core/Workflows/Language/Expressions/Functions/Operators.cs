namespace Swim.Core.Workflows;

/// <summary>
/// Implements the operators of the expression language that evaluate all their operands, which excludes <c>&amp;&amp;</c>, <c>||</c> and
/// <c>?:</c>. Unlike in standard CEL, arithmetic can mix ints and doubles, because JSON doesn't distinguish 3.0 from 3.
/// </summary>
internal static class Operators
{
    public static Value Unary(string symbol, Value operand) => (symbol, operand) switch
    {
        ("!", BoolValue boolean) => !boolean.IsTrue,
        ("!", _) => ErrorValue.WrongType("'!'", ValueKinds.Bool, operand),
        (_, IntValue number) => IntValue.Checked(-(Int128)number.Integer),
        (_, DoubleValue number) => -number.Real,
        (_, DurationValue duration) => new DurationValue(-duration.Nanos),
        _ => ErrorValue.WrongType("'-'", ValueKinds.Number, operand),
    };

    // The helpers return null if the operator isn't defined for the operands' types.
    public static Value Binary(string symbol, Value left, Value right, StepBudget budget) => symbol switch
    {
        "==" => ValueOrder.AreEqual(left, right, budget),
        "!=" => !ValueOrder.AreEqual(left, right, budget),
        "in" => Contains(right, left, budget),
        ['<' or '>', ..] => Order(symbol, left, right, budget),
        _ => Calculate(symbol[0], left, right, budget),
    } ?? TypeMismatchError(symbol, left, right);

    public static Value Index(Value target, Value key) => (target, key) switch
    {
        (MapValue map, _) when key.Is(ValueKinds.Key | ValueKinds.Double) => map.Find(key) ?? map.MissingKeyError(key),
        (MapValue, _) => ErrorValue.WrongType("A key", ValueKinds.Key, key),
        (ListValue list, NumberValue { Real: var index }) when double.IsInteger(index) =>
            index >= 0 && index < list.Count ? list.GetCached((int)index) : IndexOutOfRangeError(list, key),
        _ => NotIndexableError(target, key),
    };

    private static ErrorValue IndexOutOfRangeError(ListValue list, Value index) =>
        new(() => $"There is no index {ScalarText.Of(index)} in a list of {list.Count}") { IsMissing = true };

    private static ErrorValue NotIndexableError(Value target, Value key) =>
        new(() => $"'{DocumentPath.Shorten(ScalarText.Of(key))}' cannot be looked up in {target.Describe()}")
        {
            IsMissing = target is NullValue,
            Hint = () => key is TextValue { Text: "length" or "size" } ? " Use size()."
                : target is TextValue ? " If it holds JSON, read it with json()." : "",
        };

    private static ErrorValue TypeMismatchError(string symbol, Value left, Value right) =>
        new(() => $"'{symbol}' does not take {left.Describe()} and {right.Describe()}")
        {
            Hint = () => left is TextValue != right is TextValue ? " Convert one with text() or number()." : "",
        };

    private static Value? Contains(Value container, Value element, StepBudget budget) => container switch
    {
        ListValue list => list.Items().Any(item => ValueOrder.AreEqual(item, element, budget)),
        MapValue map => map.Find(element) is not null,
        _ => (Value?)null,
    };

    private static Value? Order(string symbol, Value left, Value right, StepBudget budget)
    {
        if (!ValueOrder.CanOrder(left, right)) return null;
        if (ValueOrder.IsNaN(left) || ValueOrder.IsNaN(right)) return false;
        var order = ValueOrder.Compare(left, right, budget);

        // The symbol is <, <=, > or >=. Equal values satisfy the two that end with '='. Otherwise, the first character decides.
        return order == 0 ? symbol[^1] == '=' : symbol[0] == (order < 0 ? '<' : '>');
    }

    private static Value? Calculate(char symbol, Value left, Value right, StepBudget budget) => (left, symbol, right) switch
    {
        (IntValue a, _, IntValue b) => CalculateInts(symbol, a.Integer, b.Integer),
        (NumberValue a, '+', NumberValue b) => a.Real + b.Real,
        (NumberValue a, '-', NumberValue b) => a.Real - b.Real,
        (NumberValue a, '*', NumberValue b) => a.Real * b.Real,
        (NumberValue a, '/', NumberValue b) => a.Real / b.Real,
        (TextValue a, '+', TextValue b) => Concatenate(a.Text, b.Text, budget),
        (ListValue a, '+', ListValue b) => ListValue.Collect(a.Items().Concat(b.Items()), budget),
        (TimestampValue a, '+', DurationValue b) => TimestampValue.Checked(a.Nanos + b.Nanos),
        (DurationValue a, '+', TimestampValue b) => TimestampValue.Checked(a.Nanos + b.Nanos),
        (TimestampValue a, '-', DurationValue b) => TimestampValue.Checked(a.Nanos - b.Nanos),
        (TimestampValue a, '-', TimestampValue b) => DurationValue.Checked(a.Nanos - b.Nanos),
        (DurationValue a, '+', DurationValue b) => DurationValue.Checked((Int128)a.Nanos + b.Nanos),
        (DurationValue a, '-', DurationValue b) => DurationValue.Checked((Int128)a.Nanos - b.Nanos),
        _ => null,
    };

    private static Value CalculateInts(char symbol, Int128 left, Int128 right) => symbol switch
    {
        '+' => IntValue.Checked(left + right),
        '-' => IntValue.Checked(left - right),
        '*' => IntValue.Checked(left * right),
        _ when right == 0 => new ErrorValue("Division by zero"),
        '/' => IntValue.Checked(left / right),
        _ => IntValue.Checked(left % right),
    };

    private static Value Concatenate(string left, string right, StepBudget budget)
    {
        budget.ChargeNewText((long)left.Length + right.Length);
        return left + right;
    }
}
