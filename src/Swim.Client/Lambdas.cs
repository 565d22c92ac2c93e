using System.Linq.Expressions;
using System.Reflection;

namespace Swim.Client;

/// <summary>Looks into the lambdas of jobs and flows.</summary>
internal static class Lambdas
{
    /// <summary>The value of a part that uses no parameter. Most are constants or captured variables, which need no compiler.</summary>
    public static object? Evaluate(Expression part) => part switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Member: FieldInfo field, Expression: ConstantExpression { Value: { } closure } } => field.GetValue(closure),
        _ => Expression.Lambda<Func<object?>>(Expression.Convert(part, typeof(object))).Compile(preferInterpretation: !HasSpan(part))(),
    };

    /// <summary>The part without the conversions around it.</summary>
    public static Expression Unwrap(Expression part) =>
        part is UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast ? Unwrap(cast.Operand) : part;

    public static bool Uses(Expression part, params IReadOnlyCollection<ParameterExpression> parameters)
    {
        var search = new Search(parameters);
        search.Visit(part);
        return search.HasFound;
    }

    // C# 14 binds array.Contains(x) to a method of spans, which the interpreter cannot run.
    private static bool HasSpan(Expression part)
    {
        var search = new SpanSearch();
        search.Visit(part);
        return search.HasFound;
    }

    private sealed class SpanSearch : ExpressionVisitor
    {
        public bool HasFound { get; private set; }

        public override Expression? Visit(Expression? node)
        {
            HasFound |= node?.Type.IsByRefLike == true;
            return base.Visit(node);
        }
    }

    private sealed class Search(IReadOnlyCollection<ParameterExpression> parameters) : ExpressionVisitor
    {
        public bool HasFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            HasFound |= parameters.Contains(node);
            return node;
        }
    }
}
