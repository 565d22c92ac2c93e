using System.Linq.Expressions;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Appends a subject to the name of a signal or the key of a limit, as in <c>approval/7</c>. A subject is a value, such as an order ID,
/// that gives each item its own signal or limit.
/// </summary>
internal static class SubjectNames
{
    public const char Separator = '/';

    // These types are formatted in the same way by C# and by a node.
    private static readonly Type[] AllowedTypes =
        [typeof(string), typeof(Guid), typeof(int), typeof(long), typeof(short), typeof(uint), typeof(ulong), typeof(ushort), typeof(byte)];

    /// <summary>Translates a <c>by</c> lambda, such as <c>x =&gt; x.Id</c>. Returns null if there is no lambda.</summary>
    /// <exception cref="ArgumentException">
    /// The lambda computes a value, or doesn't return a string, an integer or a <see cref="Guid"/>.
    /// </exception>
    public static Projection? Read(LambdaExpression? by)
    {
        if (by is null) return null;
        var selected = Lambdas.Unwrap(by.Body);
        return AllowedTypes.Contains(selected.Type)
            ? SelectorReader.Read(Expression.Lambda(selected, by.Parameters))
            : throw new ArgumentException(
                $"'{selected}' must be a string, an integer or a Guid, and is a {selected.Type.Name}.", nameof(by));
    }

    /// <summary>Returns the name and its subject in the syntax of a document.</summary>
    public static string Join(string name, FlowValue? subject) => subject switch
    {
        null => DocumentSyntax.AsLiteral(name),
        FlowValue.Computed computed => DocumentSyntax.AsLiteral(name + Separator) + DocumentSyntax.Embed(computed.Text()),
        FlowValue.Constant { Value: { } value } when value.GetValueKind() == JsonValueKind.String =>
            DocumentSyntax.AsLiteral(name + Separator + value.GetValue<string>()),
        _ => DocumentSyntax.AsLiteral(name + Separator + subject.Write()),
    };
}
