using System.Linq.Expressions;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Appends a subject to the name of a signal or the key of a limit, as in <c>approval/7</c>. A subject is a value, such as an order ID,
/// that gives each item its own signal or limit.
/// </summary>
internal static class Subjects
{
    public const char Separator = '/';

    // These types are formatted in the same way by C# and by a node.
    private static readonly Type[] Allowed =
        [typeof(string), typeof(Guid), typeof(int), typeof(long), typeof(short), typeof(uint), typeof(ulong), typeof(ushort), typeof(byte)];

    /// <summary>Translates a <c>by</c> lambda, such as <c>x =&gt; x.Id</c>. Returns null if there is no lambda.</summary>
    /// <exception cref="ArgumentException">
    /// The lambda computes a value, or doesn't return a string, an integer or a <see cref="Guid"/>.
    /// </exception>
    public static Shape? Read(LambdaExpression? by)
    {
        if (by is null) return null;
        var picked = Lambdas.Unwrap(by.Body);
        return Allowed.Contains(picked.Type)
            ? Selector.Read(Expression.Lambda(picked, by.Parameters))
            : throw new ArgumentException($"'{picked}' must be a string, an integer or a Guid, and is a {picked.Type.Name}.", nameof(by));
    }

    /// <summary>Returns the name and its subject in the syntax of a document.</summary>
    public static string Join(string name, Wire? subject) => subject switch
    {
        null => Spelling.AsText(name),
        Wire.Computed computed => Spelling.AsText(name + Separator) + Spelling.Embed(computed.Text()),
        Wire.Constant { Value: { } value } when value.GetValueKind() == JsonValueKind.String =>
            Spelling.AsText(name + Separator + value.GetValue<string>()),
        _ => Spelling.AsText(name + Separator + subject.Write()),
    };
}
