using System.Linq.Expressions;
using System.Reflection;
using Swim.Client;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Rewrites the expression for a job's argument, so that evaluating it checks each entity that it reads or passes to a method. The checks
/// in <c>GeneratedValues</c> catch values that the database hasn't generated yet, such as the ID of an unsaved order.
/// </summary>
internal sealed class ArgumentGuard(GeneratedValues values) : ExpressionVisitor
{
    private static readonly MethodInfo PassMethod = typeof(ArgumentGuard).GetMethod(nameof(Pass))!;

    public static object? Pass(object? value, Action<object?> check)
    {
        check(value);
        return value;
    }

    public Expression Guard(Expression argument) => Visit(argument);

    protected override Expression VisitMember(MemberExpression node)
    {
        if (node.Expression is null) return node;
        if (node is not { Member: FieldInfo, Expression: ConstantExpression })
            return node.Update(WithCheck(node.Expression, owner => CheckMember(owner, node.Member)));
        values.RecordVariable(Lambdas.Evaluate(node));
        return node;
    }

    protected override Expression VisitMethodCall(MethodCallExpression node) => node.Update(
        node.Object is null ? null : WithCheck(node.Object, owner => values.CheckPassed(owner, node.Method, 0)),
        WithCheck(node.Arguments, node.Method));

    protected override Expression VisitNew(NewExpression node) =>
        node.Constructor is { } constructor ? node.Update(WithCheck(node.Arguments, constructor)) : node;

    // A quoted lambda is a query that a LINQ provider must translate, which it can't do with a check inside. The query's captured values
    // are therefore checked now, and the query is left unchanged.
    protected override Expression VisitUnary(UnaryExpression node)
    {
        if (node.NodeType != ExpressionType.Quote) return base.VisitUnary(node);
        new QueryValueChecker(values).Visit(node);
        return node;
    }

    private void CheckMember(object? owner, MemberInfo member)
    {
        values.CheckRead(owner, member.Name);
        if (member is PropertyInfo { GetMethod: { } getter }) values.CheckPassed(owner, getter, 0);
    }

    private IEnumerable<Expression> WithCheck(IEnumerable<Expression> arguments, MethodBase method) => arguments.Zip(
        method.GetParameters(),
        (argument, parameter) => parameter.ParameterType.IsByRef
            ? Visit(argument)
            : WithCheck(argument, value => values.CheckPassed(value, method, parameter.Position + (method.IsStatic ? 0 : 1))));

    private Expression WithCheck(Expression part, Action<object?> check) => part.Type.IsValueType
        ? Visit(part)
        : Expression.Convert(Expression.Call(PassMethod, Visit(part), Expression.Constant(check)), part.Type);

    private sealed class QueryValueChecker(GeneratedValues values) : ExpressionVisitor
    {
        protected override Expression VisitMember(MemberExpression node)
        {
            if (node is { Member: PropertyInfo, Expression: MemberExpression { Member: FieldInfo, Expression: ConstantExpression } owner })
                values.CheckRead(Lambdas.Evaluate(owner), node.Member.Name);
            return base.VisitMember(node);
        }
    }
}
