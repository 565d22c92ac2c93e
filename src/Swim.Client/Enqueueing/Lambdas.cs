using System.Linq.Expressions;
using System.Reflection;

namespace Swim.Client;

/// <summary>
/// Provides methods that inspect and evaluate parts of the expression trees with which applications describe jobs and flow steps.
/// </summary>
internal static class Lambdas
{
    /// <summary>
    /// Evaluates an expression that uses no lambda parameter. Common forms are evaluated by reflection, which is much faster than compiling
    /// them.
    /// </summary>
    public static object? Evaluate(Expression part) => part switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression member when CanBox(member.Expression) => Read(member),
        UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast when cast.Type.IsAssignableFrom(cast.Operand.Type) =>
            Evaluate(cast.Operand),
        NewExpression { Constructor: { } constructor } made when TakesValues(constructor) =>
            constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [.. made.Arguments.Select(Evaluate)], null),
        MethodCallExpression { Object: null or { Type.IsValueType: false } } call when TakesValues(call.Method) => Call(call),
        _ => Compute(part),
    };

    /// <summary>Removes the built-in casts around an expression.</summary>
    public static Expression Unwrap(Expression part) =>
        part is UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast ? Unwrap(cast.Operand) : part;

    /// <summary>Returns true if the expression is a constant, a captured variable, or a member of either.</summary>
    public static bool IsCaptured(Expression part) =>
        part is ConstantExpression || (part is MemberExpression { Expression: { } owner } && IsCaptured(owner));

    /// <summary>Returns true if the expression refers to any of the parameters.</summary>
    public static bool Uses(Expression part, params IReadOnlyCollection<ParameterExpression> parameters)
    {
        var search = new Search(parameters);
        search.Visit(part);
        return search.HasFound;
    }

    private static bool CanBox(Expression? owner) =>
        owner is null || (!owner.Type.IsByRefLike && Nullable.GetUnderlyingType(owner.Type) is null);

    private static bool TakesValues(MethodBase method) =>
        Array.TrueForAll(method.GetParameters(), static one => one.ParameterType is { IsByRef: false, IsByRefLike: false });

    // If the instance is null, the expression is compiled instead, so that it throws the same exception as in C#.
    private static object? Read(MemberExpression member)
    {
        var owner = member.Expression is null ? null : Evaluate(member.Expression);
        if (owner is null && member.Expression is { Type: var type }) return Compute(member.Update(Expression.Default(type)));
        return member.Member is PropertyInfo property
            ? property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null)
            : ((FieldInfo)member.Member).GetValue(owner);
    }

    private static object? Call(MethodCallExpression call)
    {
        var owner = call.Object is null ? null : Evaluate(call.Object);
        if (owner is null && call.Object is { Type: var type }) return Compute(call.Update(Expression.Default(type), call.Arguments));
        return call.Method.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [.. call.Arguments.Select(Evaluate)], null);
    }

    private static object? Compute(Expression part) =>
        Expression.Lambda<Func<object?>>(Expression.Convert(part, typeof(object))).Compile(preferInterpretation: !HasSpan(part))();

    // C# 14 binds `array.Contains(x)` to a span method, which the expression interpreter can't run.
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
