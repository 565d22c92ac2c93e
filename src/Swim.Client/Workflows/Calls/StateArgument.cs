using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Handlers;
using Swim.Client.Jobs;
using Swim.Client.Values;
using Swim.Client.Values.State;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Writes and reads the extra argument in which <c>ContinueAs</c> passes the state that JSON serialization loses. Its value is a
/// <see cref="StatePatch"/> for the single record, or an object with a patch for each argument.
/// </summary>
internal static class StateArgument
{
    public const string Name = "swim-state";

    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>Returns true if a worker that doesn't know the extra argument can still read the others.</summary>
    public static bool CanAddTo(JobArguments arguments, HandlerInputs inputs, JsonSerializerOptions json) =>
        !arguments.References.ContainsKey(HandlerInputs.WholeValue) && !arguments.References.ContainsKey(Name)
        && ContractsOf(inputs, json).All(contract => IsNameFree(contract)
            && (contract.UnmappedMemberHandling ?? json.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip);

    public static JobArguments AddTo(JobArguments arguments, byte[] patch)
    {
        var others = arguments.Input.AsSpan().Trim(" \t\r\n"u8)[1..^1].Trim(" \t\r\n"u8);
        var name = Encoding.UTF8.GetBytes($"{(others.IsEmpty ? "" : ",")}\"{Name}\":");
        byte[] input = [(byte)'{', .. others, .. name, .. patch, (byte)'}'];
        var added = new JobArguments(input, [.. arguments.References.Select(static pair => pair.Key)]);
        added.References[Name] = $"$INPUT.{Name}";
        return added;
    }

    /// <summary>Separates the patch, if there is one, from the ordinary arguments.</summary>
    public static (string Arguments, JsonElement? Patch) Split(string stored, HandlerInputs inputs, JsonSerializerOptions json)
    {
        if (!stored.Contains(Name, StringComparison.Ordinal) || !ContractsOf(inputs, json).All(IsNameFree)) return (stored, null);
        using var document = LongJson.Parse(stored, AnyDepth);
        if (!document.RootElement.TryGetProperty(Name, out var patch) || patch.ValueKind != JsonValueKind.Object) return (stored, null);
        var others = document.RootElement.EnumerateObject().Where(static member => !member.NameEquals(Name));
        return ($"{{{string.Join(',', others)}}}", patch.Clone());
    }

    /// <summary>
    /// Applies a patch to the values that were read from <paramref name="arguments"/>. Returns the stored members that the code can't take.
    /// </summary>
    public static IReadOnlyCollection<UnreadMember> Restore(
        JsonElement patch, string arguments, string method, HandlerInputs inputs, object?[] values, StateShapes shapes,
        UnreadMember? onTrial = null)
    {
        var json = shapes.Json.Options;
        var restorer = new StateRestorer(shapes, new(inputs.All)) { SerializedNames = new(() => NamesIn(arguments)), OnTrial = onTrial };
        List<(int Index, string Name, JsonElement Patch)> parts = inputs.RecordFor(json) is not null
            ? [(0, Name, patch)]
            : [.. patch.EnumerateObject().Select(part => (IndexOf(part.Name), part.Name, part.Value))];
        foreach (var part in parts) restorer.Index(part.Patch, values.ElementAtOrDefault(part.Index));
        foreach (var (index, name, part) in parts)
        {
            var unread = new UnreadMember(method, name, RenameEvidence.Strong);
            // The check of the ordinary arguments reports a parameter that was renamed.
            if (index >= 0) values[index] = restorer.Restore(part, values[index], inputs.All[index].ParameterType, unread);
        }

        return restorer.Unread;

        int IndexOf(string name) =>
            inputs.All.ToList().FindIndex(input => inputs.NamesOf(input, json).Contains(name, StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>Returns arguments as a node passes them to the next run, with the members of each object sorted by name.</summary>
    public static JsonElement AsStored(byte[] arguments)
    {
        using var document = JsonDocument.Parse(arguments, AnyDepth);
        var buffer = new ArrayBufferWriter<byte>(arguments.Length);
        using (var writer = new Utf8JsonWriter(buffer)) WriteSorted(document.RootElement, writer);
        return JsonElement.Parse(buffer.WrittenSpan, AnyDepth);
    }

    private static HashSet<string> NamesIn(string arguments)
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(arguments), new JsonReaderOptions { MaxDepth = int.MaxValue });
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName) names.Add(reader.GetString()!);
        }

        return names;
    }

    private static void WriteSorted(JsonElement value, Utf8JsonWriter writer)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            writer.WriteStartObject();
            var members = value.EnumerateObject().Select(static member => (Name: Encoding.UTF8.GetBytes(member.Name), member.Value))
                .ToList();
            members.Sort(static (left, right) => left.Name.AsSpan().SequenceCompareTo(right.Name));
            foreach (var member in members)
            {
                writer.WritePropertyName(member.Name);
                WriteSorted(member.Value, writer);
            }

            writer.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (var item in value.EnumerateArray()) WriteSorted(item, writer);
            writer.WriteEndArray();
        }
        else
        {
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
        }
    }

    // The contracts that receive the top-level arguments as their members. There are none if arguments are matched to parameters.
    private static IEnumerable<JsonTypeInfo> ContractsOf(HandlerInputs inputs, JsonSerializerOptions json)
    {
        if (inputs.RecordFor(json) is not { } record) return [];
        var contract = json.GetTypeInfo(Nullable.GetUnderlyingType(record) ?? record);
        return (contract.PolymorphismOptions?.DerivedTypes ?? []).Select(derived => json.GetTypeInfo(derived.DerivedType)).Append(contract);
    }

    private static bool IsNameFree(JsonTypeInfo contract) => contract.Kind == JsonTypeInfoKind.Object
        && !contract.Properties.Any(static property => property.IsExtensionData || property.Name == Name);
}
