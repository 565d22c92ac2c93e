using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Finds the property whose getter made a write fail, which System.Text.Json doesn't report. It writes the value again with guarded
/// getters, so successful writes cost nothing extra.
/// </summary>
internal sealed class ThrowingGetterFinder
{
    private readonly JsonSerializerOptions _guarded;

    public ThrowingGetterFinder(JsonSerializerOptions plain) => _guarded = LazySequenceSkipper.CreateOptions(plain, Guard);

    /// <summary>Returns an explanation that names the property, or null if no getter throws.</summary>
    public string? Find(object? value, Type type)
    {
        try
        {
            JsonSerializer.Serialize(Stream.Null, value, _guarded.GetTypeInfo(type));
            return null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The caller reports any other failure from the first write.
            return (exception as LostDataException)?.Message;
        }
    }

    private static void Guard(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties)
        {
            if (property is not { Get: { } get, AttributeProvider: PropertyInfo member }) continue;
            property.Get = owner =>
            {
                try
                {
                    return get(owner);
                }
                catch (Exception exception) when (exception is not OutOfMemoryException)
                {
                    throw new LostDataException(
                        $"{TypeNames.Of(contract.Type)}.{member.Name} threw {exception.GetType().Name}. "
                        + "If it is computed or isn't data, mark it with [JsonIgnore].");
                }
            };
        }
    }
}
