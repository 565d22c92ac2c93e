using System.Linq.Expressions;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>A subject makes many names of one, as <c>approval/7</c> of <c>approval</c>: for events, and for the keys of limits.</summary>
internal static class Subjects
{
    public const char Separator = '/';

    // Their text is the same in C# and in a document.
    private static readonly Type[] Allowed =
        [typeof(string), typeof(Guid), typeof(int), typeof(long), typeof(short), typeof(uint), typeof(ulong), typeof(ushort), typeof(byte)];

    /// <summary>Reads <c>x => x.Id</c>; null for no lambda.</summary>
    /// <exception cref="ArgumentException">It computes something, or gives no string, integer or <see cref="Guid"/>.</exception>
    public static Shape? Read(LambdaExpression? by)
    {
        if (by is null) return null;
        var picked = Lambdas.Unwrap(by.Body);
        return Allowed.Contains(picked.Type)
            ? Selector.Read(Expression.Lambda(picked, by.Parameters))
            : throw new ArgumentException($"'{picked}' must be a string, an integer or a Guid, and is a {picked.Type.Name}.", nameof(by));
    }

    /// <summary>The name with its subject, as it stands in a document.</summary>
    public static string Join(string name, Wire? subject) => subject switch
    {
        null => Spelling.AsText(name),
        Wire.Computed computed => Spelling.AsText(name + Separator) + Spelling.Embed(computed.Text()),
        Wire.Constant { Value: { } value } when value.GetValueKind() == JsonValueKind.String =>
            Spelling.AsText(name + Separator + value.GetValue<string>()),
        _ => Spelling.AsText(name + Separator + subject.Write()),
    };
}
