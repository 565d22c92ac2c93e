using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Honors Newtonsoft.Json's <c>[JsonIgnore]</c>, because what an application hides from one serializer may be confidential.
/// </summary>
internal static class NewtonsoftIgnore
{
    /// <summary>Returns true if the member has the attribute, and System.Text.Json's <c>[JsonInclude]</c> doesn't overrule it.</summary>
    public static bool IsOn(MemberInfo member) =>
        LostDataDetector.HasAttribute(member, "Newtonsoft.Json.JsonIgnoreAttribute") && !member.IsDefined(typeof(JsonIncludeAttribute));

    /// <summary>
    /// Stops a contract from writing such members. It still reads them, because stored values can contain them, and a replay must see what
    /// its run saw.
    /// </summary>
    public static void Apply(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties)
        {
            if (property.AttributeProvider is MemberInfo member && IsOn(member)) (property.Get, property.IsRequired) = (null, false);
        }
    }
}
