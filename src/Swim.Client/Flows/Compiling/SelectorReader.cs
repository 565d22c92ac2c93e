using System.Linq.Expressions;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>Computes the symbolic value of a lambda in a typed flow from the symbolic values of its parameters.</summary>
internal delegate FlowValue Projection(FlowValue[] parameters, JsonSerializerOptions json);

/// <summary>
/// Translates a lambda in a typed flow, such as that of <c>Select</c>, into a <c>Projection</c>. Nodes run no C#, so the lambda may only
/// read members, build records and arrays, and use constants. Anything else is rejected.
/// </summary>
internal sealed class SelectorReader(LambdaExpression lambda)
{
    public static Projection Read(LambdaExpression selector)
    {
        ArgumentNullException.ThrowIfNull(selector);
        return new SelectorReader(selector).Translate(selector.Body, selector.ReturnType);
    }

    /// <summary>
    /// Translates one argument of a step's handler call. If the parameter's type is polymorphic, a value of a derived type gets its type
    /// discriminator.
    /// </summary>
    public static Projection ReadArgument(Expression argument, ParameterExpression input, Type parameter)
    {
        var lambda = Expression.Lambda(argument, input);
        if (argument.Type == parameter) return Read(lambda);
        if (Lambdas.Uses(argument, input)) return WithDiscriminator(Read(lambda), argument.Type, parameter);
        var value = Lambdas.Evaluate(argument);
        return (_, json) => FlowValue.Of(value, json.GetTypeInfo(parameter).PolymorphismOptions is null ? argument.Type : parameter, json);
    }

    private static Projection WithDiscriminator(Projection projection, Type from, Type to) => (values, json) =>
    {
        var polymorphism = json.GetTypeInfo(to).PolymorphismOptions;
        var mapper = new MemberMapper(from, json);
        var discriminator = polymorphism?.DerivedTypes.FirstOrDefault(derived => derived.DerivedType == from).TypeDiscriminator;
        if (discriminator is null || !mapper.HasFixedProperties) return projection(values, json);
        var members = ((FlowValue.Members)mapper.AsArguments(projection(values, json), to.Name)).ByName;
        return new FlowValue.Members(
            new(members) { [polymorphism!.TypeDiscriminatorPropertyName] = FlowValue.Of(JsonSerializer.SerializeToNode(discriminator)) });
    };

    private static Projection Constant(Expression part, Type type)
    {
        var value = Lambdas.Evaluate(part);
        return (_, json) => FlowValue.Of(value, type, json);
    }

    /// <summary>Returns true if a cast between the types leaves the JSON unchanged.</summary>
    private static bool KeepsJson(Type from, Type to) =>
        to.IsAssignableFrom(from) || (from == typeof(int) && (to == typeof(long) || to == typeof(double) || to == typeof(decimal)));

    // An upcast is rejected if the base type is polymorphic, because the value would lack its type discriminator.
    private static Projection Upcast(Projection projection, Type from, Type to) =>
        (values, json) => json.GetTypeInfo(to).PolymorphismOptions is null
        ? projection(values, json)
        : throw new InvalidOperationException($"A flow cannot make a {to.Name} of a {from.Name}: let a step return a {to.Name}.");

    private Projection Translate(Expression part, Type type) => part switch
    {
        _ when !Lambdas.Uses(part, lambda.Parameters) => Constant(part, type),
        _ when part.Type != type => Upcast(Translate(part, part.Type), part.Type, type),
        ParameterExpression parameter => (values, _) => values[lambda.Parameters.IndexOf(parameter)],
        MemberExpression { Expression: { } whole } member => TranslateMember(whole, member.Member.Name),
        NewExpression creation => TranslateNew(creation, []),
        MemberInitExpression creation when creation.Bindings.All(static binding => binding is MemberAssignment) =>
            TranslateNew(creation.NewExpression, creation.Bindings),
        NewArrayExpression { NodeType: ExpressionType.NewArrayInit } array => TranslateArray(array),
        UnaryExpression { NodeType: ExpressionType.Convert } cast when KeepsJson(cast.Operand.Type, type) => Translate(cast.Operand, type),
        _ => throw new ArgumentException($"A flow can pick properties and build records and arrays. Compute '{part}' in a step."),
    };

    private Projection TranslateMember(Expression whole, string member)
    {
        var projection = Translate(whole, whole.Type);
        return (values, json) => new MemberMapper(whole.Type, json).SelectMember(projection(values, json), member);
    }

    private Projection TranslateNew(NewExpression creation, IEnumerable<MemberBinding> bindings)
    {
        var fromConstructor = creation.Arguments.Zip(
            creation.Constructor?.GetParameters() ?? [], (part, parameter) => (parameter.Name!, Translate(part, parameter.ParameterType)));
        var fromInitializer = bindings.Cast<MemberAssignment>()
            .Select(binding =>
                (binding.Member.Name, Translate(binding.Expression, Expression.MakeMemberAccess(creation, binding.Member).Type)));
        (string Member, Projection Projection)[] parts = [.. fromConstructor, .. fromInitializer];
        return (values, json) =>
            new MemberMapper(creation.Type, json).Build([.. parts.Select(part => (part.Member, part.Projection(values, json)))]);
    }

    private Projection TranslateArray(NewArrayExpression array)
    {
        var items = array.Expressions.Select(item => Translate(item, array.Type.GetElementType()!)).ToList();
        return (values, json) => new FlowValue.Items([.. items.Select(item => item(values, json))]);
    }
}
