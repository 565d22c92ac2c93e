using System.Linq.Expressions;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>Computes the symbolic value of a lambda in a typed flow from the symbolic values of its parameters.</summary>
internal delegate Wire Shape(Wire[] parameters, JsonSerializerOptions json);

/// <summary>
/// Translates a lambda in a typed flow, such as that of <c>Select</c>, into a <c>Projection</c>. Nodes run no C#, so the lambda may only
/// read members, build records and arrays, and use constants. Anything else is rejected.
/// </summary>
internal sealed class Selector(LambdaExpression lambda)
{
    public static Shape Read(LambdaExpression selector)
    {
        ArgumentNullException.ThrowIfNull(selector);
        return new Selector(selector).ShapeOf(selector.Body, selector.ReturnType);
    }

    /// <summary>
    /// Translates one argument of a step's handler call. If the parameter's type is polymorphic, a value of a derived type gets its type
    /// discriminator.
    /// </summary>
    public static Shape ReadArgument(Expression argument, ParameterExpression input, Type parameter)
    {
        var lambda = Expression.Lambda(argument, input);
        if (argument.Type == parameter) return Read(lambda);
        if (Lambdas.Uses(argument, input)) return WithDiscriminator(Read(lambda), argument.Type, parameter);
        var value = Lambdas.Evaluate(argument);
        return (_, json) => Wire.Of(value, json.GetTypeInfo(parameter).PolymorphismOptions is null ? argument.Type : parameter, json);
    }

    private static Shape WithDiscriminator(Shape shape, Type from, Type to) => (values, json) =>
    {
        var forms = json.GetTypeInfo(to).PolymorphismOptions;
        var contract = new Contract(from, json);
        var mark = forms?.DerivedTypes.FirstOrDefault(form => form.DerivedType == from).TypeDiscriminator;
        if (mark is null || !contract.HasFixedProperties) return shape(values, json);
        var members = ((Wire.Members)contract.AsArguments(shape(values, json), to.Name)).ByName;
        return new Wire.Members(new(members) { [forms!.TypeDiscriminatorPropertyName] = Wire.Of(JsonSerializer.SerializeToNode(mark)) });
    };

    private static Shape Constant(Expression part, Type type)
    {
        var value = Lambdas.Evaluate(part);
        return (_, json) => Wire.Of(value, type, json);
    }

    /// <summary>Returns true if a cast between the types leaves the JSON unchanged.</summary>
    private static bool KeepsJson(Type from, Type to) =>
        to.IsAssignableFrom(from) || (from == typeof(int) && (to == typeof(long) || to == typeof(double) || to == typeof(decimal)));

    // An upcast is rejected if the base type is polymorphic, because the value would lack its type discriminator.
    private static Shape Upcast(Shape shape, Type from, Type to) => (values, json) => json.GetTypeInfo(to).PolymorphismOptions is null
        ? shape(values, json)
        : throw new InvalidOperationException($"A flow cannot make a {to.Name} of a {from.Name}: let a step return a {to.Name}.");

    private Shape ShapeOf(Expression part, Type type) => part switch
    {
        _ when !Lambdas.Uses(part, lambda.Parameters) => Constant(part, type),
        _ when part.Type != type => Upcast(ShapeOf(part, part.Type), part.Type, type),
        ParameterExpression parameter => (values, _) => values[lambda.Parameters.IndexOf(parameter)],
        MemberExpression { Expression: { } whole } member => Pick(whole, member.Member.Name),
        NewExpression made => Build(made, []),
        MemberInitExpression made when made.Bindings.All(static one => one is MemberAssignment) =>
            Build(made.NewExpression, made.Bindings),
        NewArrayExpression { NodeType: ExpressionType.NewArrayInit } array => List(array),
        UnaryExpression { NodeType: ExpressionType.Convert } cast when KeepsJson(cast.Operand.Type, type) => ShapeOf(cast.Operand, type),
        _ => throw new ArgumentException($"A flow can pick properties and build records and arrays. Compute '{part}' in a step."),
    };

    private Shape Pick(Expression whole, string member)
    {
        var shape = ShapeOf(whole, whole.Type);
        return (values, json) => new Contract(whole.Type, json).Pick(shape(values, json), member);
    }

    private Shape Build(NewExpression made, IEnumerable<MemberBinding> bindings)
    {
        var given = made.Arguments.Zip(made.Constructor?.GetParameters() ?? [], (part, to) => (to.Name!, ShapeOf(part, to.ParameterType)));
        var set = bindings.Cast<MemberAssignment>()
            .Select(one => (one.Member.Name, ShapeOf(one.Expression, Expression.MakeMemberAccess(made, one.Member).Type)));
        (string Member, Shape Shape)[] parts = [.. given, .. set];
        return (values, json) => new Contract(made.Type, json).Build([.. parts.Select(part => (part.Member, part.Shape(values, json)))]);
    }

    private Shape List(NewArrayExpression array)
    {
        var items = array.Expressions.Select(item => ShapeOf(item, array.Type.GetElementType()!)).ToList();
        return (values, json) => new Wire.Items([.. items.Select(item => item(values, json))]);
    }
}
