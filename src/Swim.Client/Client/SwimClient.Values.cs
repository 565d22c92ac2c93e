using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client;

/// <content>Contains the methods that convert values to and from JSON.</content>
public sealed partial class SwimClient
{
    internal ClientJson Json { get; }

    internal HandlerLookup Handlers { get; }

    /// <summary>Serializes a value with the settings that this client uses for workflow inputs.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="value">The value to serialize.</param>
    /// <returns>A JSON string that you can use as a request's <c>InputJson</c> or a signal's payload.</returns>
    [RequiresUnreferencedCode("Serializes the value by reflection.")]
    [RequiresDynamicCode("Serializes the value by reflection.")]
    public string WriteJson<T>(T value) => Json.Write(value, typeof(T));

    /// <summary>Deserializes a value with the settings that this client uses for workflow outputs.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="json">The JSON to deserialize, such as a task's <c>OutputJson</c>.</param>
    /// <returns>The deserialized value.</returns>
    /// <exception cref="JsonException"><paramref name="json"/> can't be deserialized as <typeparamref name="T"/>.</exception>
    [RequiresUnreferencedCode("Deserializes the value by reflection.")]
    [RequiresDynamicCode("Deserializes the value by reflection.")]
    public T? ReadJson<T>(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        return Json.Read<T>(json, null);
    }
}
