using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Deserializes a task's JSON arguments into the parameter values of its handler. If they don't match, it fails the attempt with a message
/// that tells the workflow's author why.
/// </summary>
internal sealed class ArgumentReader(Handler handler, Assignment task, ValueJson json)
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>
    /// Returns a value for each of the handler's inputs. For a workflow method, the caller must check for renamed members, because a
    /// replay may have to accept them.
    /// </summary>
    /// <exception cref="TaskFailedException">The arguments don't match the handler's parameters.</exception>
    public object?[] Read(IgnoredArgumentLog ignored)
    {
        if (handler.Inputs.All.Count == 0 && task.ArgumentsJson is "" or "{}") return [];
        using var document = ParseArguments();
        var values = Read(document.RootElement);
        if (!handler.Declared.IsWorkflow) RejectRenames(document.RootElement);
        ignored.Report(handler, document.RootElement);
        return values;
    }

    /// <summary>Deserializes the parsed arguments, without a check for renamed members.</summary>
    /// <exception cref="TaskFailedException">The arguments don't match the handler's parameters.</exception>
    public object?[] Read(JsonElement arguments)
    {
        var record = handler.Inputs.RecordFor(json.Options);
        if (record is not null && arguments.GetPropertyCount() == 1 && arguments.TryGetProperty(HandlerInputs.WholeValue, out var whole))
            return [Read(handler.Inputs.All[0], whole)];
        if (record is not null) return [ReadRecord(record)];
        var names = handler.Inputs.NamesIn(json.Options).Names;
        var values = new object?[names.Length];
        for (var index = 0; index < values.Length; index++)
        {
            var parameter = handler.Inputs.All[index];
            values[index] = arguments.TryGetProperty(names[index], out var exact)
                ? Read(parameter, exact)
                : ReadByName(parameter, arguments);
        }

        return values;
    }

    private static string NameOf(Type type) => TypeNames.Of(Nullable.GetUnderlyingType(type) ?? type);

    private static object? DefaultOf(ParameterInfo parameter) =>
        parameter.DefaultValue is { } value && Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } enumType
            ? Enum.ToObject(enumType, value)
            : parameter.DefaultValue;

    private JsonDocument ParseArguments() => LongJson.Parse(task.ArgumentsJson.Length > 0 ? task.ArgumentsJson : "{}", AnyDepth);

    private string? ExplainRename(JsonElement arguments) =>
        UnreadArguments.FindRenames(handler, arguments, json, UnreadArguments.MinEvidenceFor(task))?.Members.First().Explanation;

    private void RejectRenames(JsonElement arguments)
    {
        if (ExplainRename(arguments) is { } rename) throw new TaskFailedException("INVALID_ARGUMENT", $"{task.Tool}: {rename}");
    }

    private object? ReadRecord(Type type)
    {
        var contract = json.Options.GetTypeInfo(type);
        try
        {
            return RecordJson() is { } record ? json.Read(record, type) : null;
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            throw CreateMismatchError(DescribeMismatch(contract, exception),
                contract.Properties.Select(static property => (property.Name, property.PropertyType)), exception);
        }
    }

    // Returns the record's JSON without the null marker, or null if the marker says that the record is null.
    private string? RecordJson()
    {
        if (!task.ArgumentsJson.Contains(HandlerInputs.NullMarker, StringComparison.Ordinal)) return task.ArgumentsJson;
        var arguments = JsonNode.Parse(task.ArgumentsJson)!.AsObject();
        var nullMarker = arguments[HandlerInputs.NullMarker]?.GetValueKind();
        if (nullMarker is not (JsonValueKind.True or JsonValueKind.False) || !HandlerInputs.IsNullable(handler.Inputs.All[0]))
            return task.ArgumentsJson;
        arguments.Remove(HandlerInputs.NullMarker);
        return nullMarker == JsonValueKind.True ? null : arguments.ToJsonString();
    }

    private string DescribeMismatch(JsonTypeInfo input, Exception exception)
    {
        if (exception is JsonException { Path: { Length: > 1 } path })
            return $"the argument '{path.TrimStart('$', '.')}' does not fit {NameOf(input.Type)}";
        using var arguments = JsonDocument.Parse(task.ArgumentsJson);
        var names = arguments.RootElement.EnumerateObject().Select(static argument => argument.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return input.Properties.FirstOrDefault(property => property.IsRequired && !names.Contains(property.Name)) is { } missing
            ? $"the argument '{missing.Name}' is missing"
            : $"the arguments do not fit {NameOf(input.Type)}";
    }

    private object? ReadByName(ParameterInfo parameter, JsonElement arguments)
    {
        var name = HandlerInputs.NameOf(parameter, json.Options);
        var argument = Find(arguments, name) ?? handler.Inputs.NamesOf(parameter, json.Options)
            .Select(other => Find(arguments, other)).FirstOrDefault(static found => found is not null);
        return argument is { } value ? Read(parameter, value) : ValueForMissing(parameter, name);
    }

    private object? Read(ParameterInfo parameter, JsonElement argument)
    {
        try
        {
            return json.Read(argument, parameter.ParameterType);
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            var name = HandlerInputs.NameOf(parameter, json.Options);
            throw CreateMismatchError($"the argument '{name}' does not fit {NameOf(parameter.ParameterType)}", Parameters(), exception);
        }
    }

    private JsonElement? Find(JsonElement arguments, string name)
    {
        if (arguments.TryGetProperty(name, out var exact)) return exact;
        if (!json.Options.PropertyNameCaseInsensitive) return null;
        return arguments.EnumerateObject().Where(argument => argument.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(static argument => (JsonElement?)argument.Value).FirstOrDefault();
    }

    // Returns the value for an absent argument. As in a record's constructor, a parameter is required unless it has a default value or is
    // nullable.
    private object? ValueForMissing(ParameterInfo parameter, string name)
    {
        if (parameter.HasDefaultValue) return DefaultOf(parameter);
        return new NullabilityInfoContext().Create(parameter).WriteState != NullabilityState.NotNull
            ? null
            : throw CreateMismatchError($"the argument '{name}' is missing", Parameters(), null);
    }

    private IEnumerable<(string Name, Type Type)> Parameters() =>
        handler.Inputs.All.Select(parameter => (HandlerInputs.NameOf(parameter, json.Options), parameter.ParameterType));

    // The error is retryable, because another version of the handler may be able to read the arguments.
    private TaskFailedException CreateMismatchError(string reason, IEnumerable<(string Name, Type Type)> expected, Exception? cause)
    {
        var list = string.Join(", ", expected.Select(static parameter => $"{parameter.Name} ({NameOf(parameter.Type)})"));
        var message = $"{task.Tool}: {reason}.{(list.Length == 0 ? "" : $" It takes {list}.")}";
        // Renaming a required member makes deserialization fail before the usual check for renames.
        using var arguments = ParseArguments();
        return new("INVALID_ARGUMENT", ExplainRename(arguments.RootElement) is { } rename ? $"{message} {rename}" : message, cause);
    }
}
