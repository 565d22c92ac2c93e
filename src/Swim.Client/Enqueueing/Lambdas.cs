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
    public static object? Evaluate(Expression expression) => expression switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression member when CanBox(member.Expression) => Read(member),
        UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast when cast.Type.IsAssignableFrom(cast.Operand.Type) =>
            Evaluate(cast.Operand),
        NewExpression { Constructor: { } constructor } creation when TakesValues(constructor) =>
            constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [.. creation.Arguments.Select(Evaluate)], null),
        MethodCallExpression { Object: null or { Type.IsValueType: false } } call when TakesValues(call.Method) => Call(call),
        _ => CompileAndRun(expression),
    };

    /// <summary>Removes the built-in casts around an expression.</summary>
    public static Expression Unwrap(Expression expression) =>
        expression is UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast ? Unwrap(cast.Operand) : expression;

    /// <summary>Returns true if the expression is a constant, a captured variable, or a member of either.</summary>
    public static bool IsCaptured(Expression expression) =>
        expression is ConstantExpression || (expression is MemberExpression { Expression: { } instance } && IsCaptured(instance));

    /// <summary>Returns true if the expression refers to any of the parameters.</summary>
    public static bool Uses(Expression expression, params IReadOnlyCollection<ParameterExpression> parameters)
    {
        var search = new ParameterFinder(parameters);
        search.Visit(expression);
        return search.HasFound;
    }

    private static bool CanBox(Expression? instance) =>
        instance is null || (!instance.Type.IsByRefLike && Nullable.GetUnderlyingType(instance.Type) is null);

    private static bool TakesValues(MethodBase method) =>
        Array.TrueForAll(method.GetParameters(), static parameter => parameter.ParameterType is { IsByRef: false, IsByRefLike: false });

    // If the instance is null, the expression is compiled instead, so that it throws the same exception as in C#.
    private static object? Read(MemberExpression member)
    {
        var instance = member.Expression is null ? null : Evaluate(member.Expression);
        if (instance is null && member.Expression is { Type: var type }) return CompileAndRun(member.Update(Expression.Default(type)));
        return member.Member is PropertyInfo property
            ? property.GetValue(instance, BindingFlags.DoNotWrapExceptions, null, null, null)
            : ((FieldInfo)member.Member).GetValue(instance);
    }

    private static object? Call(MethodCallExpression call)
    {
        var instance = call.Object is null ? null : Evaluate(call.Object);
        if (instance is null && call.Object is { Type: var type })
            return CompileAndRun(call.Update(Expression.Default(type), call.Arguments));
        return call.Method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, [.. call.Arguments.Select(Evaluate)], null);
    }

    private static object? CompileAndRun(Expression expression) =>
        Expression.Lambda<Func<object?>>(Expression.Convert(expression, typeof(object)))
            .Compile(preferInterpretation: !HasSpan(expression))();

    // C# 14 binds `array.Contains(x)` to a span method, which the expression interpreter can't run.
    private static bool HasSpan(Expression expression)
    {
        var search = new SpanFinder();
        search.Visit(expression);
        return search.HasFound;
    }

    private sealed class SpanFinder : ExpressionVisitor
    {
        public bool HasFound { get; private set; }

        public override Expression? Visit(Expression? node)
        {
            HasFound |= node?.Type.IsByRefLike == true;
            return base.Visit(node);
        }
    }

    private sealed class ParameterFinder(IReadOnlyCollection<ParameterExpression> parameters) : ExpressionVisitor
    {
        public bool HasFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            HasFound |= parameters.Contains(node);
            return node;
        }
    }
}
