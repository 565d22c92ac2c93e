using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client;

/// <content>Values as JSON, for the calls that take or give a text.</content>
public sealed partial class SwimClient
{
    internal ClientJson Json { get; }

    internal HandlerLookup Handlers { get; }

    /// <summary>A value as this client writes inputs: for the payload of a signal, or <c>input_json</c> of a request.</summary>
    [RequiresUnreferencedCode("Serializes the value by reflection.")]
    [RequiresDynamicCode("Serializes the value by reflection.")]
    public string WriteJson<T>(T value) => Json.Write(value, typeof(T));

    /// <summary>A value as this client reads outputs: for <c>output_json</c> of a task.</summary>
    /// <exception cref="JsonException">The text is no <typeparamref name="T"/>.</exception>
    [RequiresUnreferencedCode("Deserializes the value by reflection.")]
    [RequiresDynamicCode("Deserializes the value by reflection.")]
    public T? ReadJson<T>(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        return Json.Read<T>(json, null);
    }
}
