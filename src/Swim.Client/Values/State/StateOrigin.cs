using System.Reflection;

namespace Swim.Client.Values.State;

/// <summary>
/// Names the member or parameter that a part of a workflow's state comes from. An error reports it once for all objects of its type.
/// <paramref name="Field"/> is null for a parameter.
/// </summary>
internal sealed record StateOrigin(string Name, FieldInfo? Field)
{
    public static StateOrigin Of(FieldInfo field) => new($"{TypeNames.Of(field.DeclaringType!)}.{SourceNameOf(field)}", field);

    /// <summary>Returns a field's name in the source code, which for a generated field is that of its property or parameter.</summary>
    public static string SourceNameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];
}
