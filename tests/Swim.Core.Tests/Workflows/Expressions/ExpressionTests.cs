using Xunit;
using static Swim.Core.Tests.Workflows.Expressions.Evaluating;

namespace Swim.Core.Tests.Workflows.Expressions;

public sealed class ExpressionTests
{
    [Theory]
    [InlineData("[1 + 2 * 3, 7 / 2, 7 / 2.0, -7 % 4, 1.5 * 2, 0x10, -0.0, 1e21]", "[7,3,3.5,-3,3,16,0,1e+21]")]
    [InlineData("[$INPUT.three % 2, $INPUT.long]", "[1,12345678901234567890.123456789]")]
    [InlineData("[2 == 2.0, 9007199254740993 > 9007199254740992.0, 1 == '1', 0.0 / 0 == 0.0 / 0]", "[true,true,false,false]")]
    [InlineData("[2 in $INPUT.list, 'x' in $INPUT, {'a': [1]} == {'a': [1.0]}]", "[true,false,true]")]
    [InlineData("[$INPUT.x || true, $INPUT.x && false, false ? 1 / 0 : true ? 2 : 3]", "[true,false,2]")]
    [InlineData("[has($INPUT.none), has($INPUT.x), has($INPUT.list[2])]", "[true,false,true]")]
    [InlineData("[default($INPUT.x.y, 1), $INPUT.none.default(2), default($INPUT.list[3], 3), default(0, 1 / 0)]", "[1,2,3,0]")]
    [InlineData("$INPUT.map(key, key)", "['list','long','name','none','three']")]
    [InlineData("range(4).filter(x, x > 1).map(x, range(x).map(y, x * y))", "[[0,2],[0,3,6]]")]
    [InlineData("[[0, 1].exists(x, 1 / x == 1), [5].all(i, x, i < x), [1, 1].exists_one(x, x == 1)]", "[true,true,false]")]
    [InlineData("{'b': 1, 2: 2, 'c': 0}.transformMap(k, v, v > 0, v + 1)", "{'2':3,'b':2}")]
    [InlineData("[sum([]), $INPUT.list.sum(), avg([1, 2]), min($INPUT.list), max(1, 2.5)]", "[0,6,1.5,1,2.5]")]
    [InlineData("[flatten([[1], 2, [[3]]]), distinct([2, 'a', 2.0, [1], [1]])]", "[[1,2,[3]],[2,'a',[1]]]")]
    [InlineData("sort($INPUT.list).reverse().join('-')", "'3-2-1'")]
    [InlineData("[json('{\"a\": [4]}').a[0], number(' 007\\n'), number('1.50'), text([1, null])]", "[4,7,1.5,'[1,null]']")]
    [InlineData("[int('-4'), int(2.9), double('1e2'), bool('true'), string(0.5)]", "[-4,2,100,true,'0.5']")]
    [InlineData("[lines('a\\r\\n\\nb\\n'), split('a,b,c', ',', 2), 'ab'.split('')]", "[['a','','b'],['a','b,c'],['a','b']]")]
    [InlineData("[size('a😀b'), 'a😀b'.indexOf('b'), 'a😀b'.substring(1, 2), 'a😀'.reverse()]", "[3,2,'😀','😀a']")]
    [InlineData("trim(' ab ').upperAscii().replace('', '.') // comment", "'.A.B.'")]
    [InlineData("'%s %.2f %x %.1e%%'.format([[1, 'a'], 2, 255, 1500])", "'[1, a] 2.00 ff 1.5e+03%'")]
    [InlineData("[math.round(2.5), math.floor(4), math.abs(-2), math.bitShiftLeft(3, 2)]", "[3,4,2,12]")]
    [InlineData("timestamp('2028-02-28T23:00:00.5-01:00') + duration('1.5h')", "'2028-02-29T01:30:00.5Z'")]
    [InlineData("[timestamp(0) - timestamp(90), timestamp(0).getHours('-03:00')]", "['-90s',21]")]
    public void An_expression_has_its_value(string text, string expected) => Assert.Equal(expected, Outcome(text));

    [Theory]
    [InlineData("$INPUT.nmae", "There is no field 'nmae' (character 8). Did you mean 'name'?")]
    [InlineData("$INPUT.list[-1]", "There is no index -1 in a list of 3")]
    [InlineData("$INPUT.name.x", "read it with json()")]
    [InlineData("'a' + 1", "'+' does not take a string and an int (character 5).")]
    [InlineData("default(1 / 0, 2)", "Division by zero")]
    [InlineData("9223372036854775807 + 2", "too large for an int")]
    [InlineData("[1.0 / 0]", "'Infinity' is not a number")]
    [InlineData("[1].filter(x, x)", "filter() needs a bool, not an int")]
    [InlineData("{1: 1, '1': 2}", "stands twice")]
    [InlineData("sort([1, 'a'])", "cannot compare an int with a string")]
    [InlineData("avg([])", "not empty")]
    [InlineData("json('{')", "json() cannot read line 1")]
    [InlineData("timestamp(0).getHours('Europe/Paris')", "named time zones are left out")]
    public void A_failure_says_why(string text, string expected) => Assert.Contains(expected, Outcome(text));

    [Fact]
    public void A_value_that_passes_through_is_the_same_node() =>
        Assert.Same(Input, Parsed("[$INPUT].map(x, default(x, 1))").Evaluate(_ => Input, out _)!.Items[0]);

    [Fact]
    public void A_variable_is_asked_for_once_and_only_when_needed()
    {
        var asked = new List<string>();
        Parsed("$A == $A || $B ? default($C, $D) : $E").Evaluate(variable =>
        {
            asked.Add(variable.Name);
            return Input;
        }, out _);
        Assert.Equal(["A", "C"], asked);
    }
}
