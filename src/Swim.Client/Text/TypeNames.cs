namespace Swim.Client;

/// <summary>Names types in messages.</summary>
internal static class TypeNames
{
    /// <summary>Gives the name with its type arguments, such as <c>List&lt;Fee&gt;</c>.</summary>
    public static string Of(Type type)
    {
        if (type.IsArray) return $"{Of(type.GetElementType()!)}[]";
        var name = type.Name.Split('`')[0];
        return type.IsGenericType ? $"{name}<{string.Join(", ", type.GetGenericArguments().Select(Of))}>" : name;
    }

    public static string Of(Type type, System.Reflection.MemberInfo member) => $"{Of(type)}.{member.Name.Split('.')[^1]}";
}
