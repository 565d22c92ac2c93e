namespace Swim.Client;

/// <summary>Formats the names of types and members for error messages and logs, as they are written in C#.</summary>
internal static class TypeNames
{
    /// <summary>Returns the name with its type arguments, such as <c>List&lt;Fee&gt;</c>.</summary>
    public static string Of(Type type)
    {
        if (type.IsArray) return $"{Of(type.GetElementType()!)}[]";
        var name = type.Name.Split('`')[0];
        return type.IsGenericType ? $"{name}<{string.Join(", ", type.GetGenericArguments().Select(Of))}>" : name;
    }

    public static string Of(Type type, System.Reflection.MemberInfo member) => $"{Of(type)}.{member.Name.Split('.')[^1]}";
}
