using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Values;

namespace Swim.Client.Jobs;

/// <summary>
/// Serializes the arguments of a job or step. The values become the workflow's input, and the task's <c>arguments</c> field holds only
/// references to that input. Application data therefore never appears in the document, where it could be read as a reference or an
/// expression.
/// </summary>
/// <param name="input">A JSON object in UTF-8, with a member for each argument.</param>
/// <param name="members">The names of the task's arguments.</param>
internal sealed class JobArguments(byte[] input, IReadOnlyList<string> members)
{
    // A node's limit on the arguments of one task.
    private const int BytesMax = 2 << 20;

    private static readonly string OccurrenceReference = DocumentSyntax.Embed("$RUN.scheduled_time");

    private static readonly string[] OnlyWhole = [HandlerInputs.WholeValue];

    public byte[] Input => input;

    public string InputJson => field ??= Encoding.UTF8.GetString(input);

    /// <summary>Gets the task's <c>arguments</c> field, which maps each argument to its reference.</summary>
    public JsonObject References
    {
        get => field ??= ReferencesOf(members);
        private init;
    }

    /// <summary>
    /// Gets whether the arguments are small enough. Check it before enqueueing, because a node would store a larger job and fail it only
    /// when it is due.
    /// </summary>
    public bool IsWithinLimit => Fits(input);

    private static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    /// <summary>
    /// Serializes the values of a handler call. <paramref name="reserved"/> is the name that <see cref="InputWith"/> will add, if any.
    /// </summary>
    /// <exception cref="ArgumentException">A value can't be passed as JSON, or the values are too large in total.</exception>
    public static JobArguments Of(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json, string? reserved)
    {
        var arguments = OfAnySize(call, values, json, reserved);
        return arguments.IsWithinLimit ? arguments : throw new ArgumentException(DescribeTooLarge(call.Task.Name), nameof(call));
    }

    /// <summary>
    /// Serializes the values of a handler call as the arguments of an <c>EnqueueJob</c> request. The JSON isn't parsed, because the node
    /// decides whether a record's members can be referred to.
    /// </summary>
    /// <exception cref="ArgumentException">A value can't be passed as JSON, or the values are too large in total.</exception>
    public static byte[] JsonOf(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json)
    {
        if (call.Inputs.All is not [var parameter] || !TakesRecord(call, parameter, json)) return Of(call, values, json, null).Input;
        var record = Write(call, parameter, values[0], json);
        if (record is not [(byte)'{', ..] || RecordMembers.HasOnly(record, HandlerInputs.WholeValue)) record = Wrap(record);
        return Fits(record) ? record : throw new ArgumentException(DescribeTooLarge(call.Task.Name), nameof(call));
    }

    /// <summary>Serializes the values of a handler call, and leaves it to the caller to check <see cref="IsWithinLimit"/>.</summary>
    /// <exception cref="ArgumentException">A value can't be passed as JSON.</exception>
    public static JobArguments OfAnySize(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json, string? reserved) =>
        call.Inputs.All is [var parameter] && TakesRecord(call, parameter, json)
            ? OfRecord(call, values[0], json, reserved)
            : ByName(call, values, json);

    /// <summary>
    /// Uses the members of a serialized value as the arguments. The value is passed whole if its members can't be referred to.
    /// </summary>
    public static JobArguments OfJson(byte[] json, string? reserved) => RecordMembers.FindNames(json, reserved) is { } names
        ? new JobArguments(json, names)
        : OfWhole(Wrap(json), $"$INPUT.{HandlerInputs.WholeValue}");

    /// <summary>
    /// Uses the members of a JSON object that already holds named arguments. If its only member is <c>swim-value</c>, the caller has
    /// passed a value whole, and it must not be wrapped again.
    /// </summary>
    public static JobArguments OfNamed(byte[] json, string? reserved) => RecordMembers.HasOnly(json, HandlerInputs.WholeValue)
        ? OfWhole(json, $"$INPUT.{HandlerInputs.WholeValue}")
        : OfJson(json, reserved);

    public static string DescribeTooLarge(string handler) =>
        $"The arguments of {handler} take more than {BytesMax >> 20} MiB as JSON. Pass an ID, and load the rest in the handler.";

    public static string ReferenceTo(string name) =>
        IsPlain(name) ? $"$INPUT.{name}" : DocumentSyntax.Embed($"$INPUT[{DocumentSyntax.Quote(name)}]");

    /// <summary>Returns the arguments that pass a serialized value whole.</summary>
    public static byte[] Wrap(byte[] json) => ObjectOf([(ArgumentNames.PrefixOf(HandlerInputs.WholeValue), json)]);

    /// <summary>Returns a JSON object with an additional member, whose name must need no escaping.</summary>
    public static byte[] With(byte[] json, string name, string valueJson)
    {
        var written = json.AsSpan().Trim(WhiteSpace)[1..^1].Trim(WhiteSpace);
        return [(byte)'{', .. written, .. Encoding.UTF8.GetBytes($"{(written.IsEmpty ? "" : ",")}\"{name}\":{valueJson}}}")];
    }

    /// <summary>Returns the input with an additional member that isn't an argument. The member's name must need no escaping.</summary>
    public byte[] InputWith(string name, JsonNode value) => With(input, name, value.ToJsonString());

    private static bool IsPlain(string name) => name.Length > 0 && name.All(char.IsAsciiLetter);

    private static bool Fits(byte[] json) => json.Length <= BytesMax || MinimumSizeOf(json) <= BytesMax;

    // Returns a lower bound for the size that a node counts, which excludes white space and unnecessary escapes.
    private static long MinimumSizeOf(byte[] json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        var bytes = 0L;
        while (reader.Read())
        {
            bytes += reader.ValueIsEscaped ? Encoding.UTF8.GetByteCount(reader.GetString()!) : reader.ValueSpan.Length;
            // Count the string's quotes, and the comma or colon after it.
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName) bytes += 3;
            else if (reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False or JsonTokenType.Null) bytes++;
        }

        return bytes;
    }

    private static JsonObject ReferencesOf(IReadOnlyList<string> names)
    {
        var references = new JsonObject();
        foreach (var name in names) references[name] = ReferenceTo(name);
        return references;
    }

    private static JobArguments ByName(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json)
    {
        var names = call.Inputs.NamesIn(json.Options);
        var written = new List<(byte[], byte[])>(values.Count);
        for (var index = 0; index < values.Count; index++)
        {
            if (values[index] != JobCall.OccurrencePlaceholder)
                written.Add((names.Prefixes[index], Write(call, call.Inputs.All[index], values[index], json)));
        }

        var arguments = new JobArguments(ObjectOf(written), names.Names);
        for (var index = 0; index < values.Count; index++)
        {
            if (values[index] == JobCall.OccurrencePlaceholder) arguments.References[names.Names[index]] = OccurrenceReference;
        }

        return arguments;
    }

    /// <summary>
    /// Joins serialized members into a JSON object. Each member is written after a comma, and the opening brace overwrites the first comma.
    /// </summary>
    private static byte[] ObjectOf(List<(byte[] Prefix, byte[] Value)> members)
    {
        var json = new byte[Math.Max(2, members.Sum(static member => member.Prefix.Length + member.Value.Length + 1) + 1)];
        var index = 0;
        foreach (var (prefix, value) in members)
        {
            json[index++] = (byte)',';
            prefix.CopyTo(json, index);
            value.CopyTo(json, index + prefix.Length);
            index += prefix.Length + value.Length;
        }

        (json[0], json[^1]) = ((byte)'{', (byte)'}');
        return json;
    }

    private static JobArguments OfRecord(HandlerBinding call, object? value, ValueJson json, string? reserved) =>
        value == JobCall.OccurrencePlaceholder
            ? OfWhole(ObjectOf([]), OccurrenceReference)
            : OfJson(Write(call, call.Inputs.All[0], value, json), reserved);

    private static JobArguments OfWhole(byte[] input, string reference) =>
        new(input, OnlyWhole) { References = new JsonObject { [HandlerInputs.WholeValue] = reference } };

    private static byte[] Write(HandlerBinding call, ParameterInfo parameter, object? value, ValueJson json)
    {
        byte[] written;
        try
        {
            written = json.WriteUtf8(value, parameter.ParameterType);
        }
        catch (ArgumentException exception) when (exception.InnerException is LostDataException lost)
        {
            var message = $"The argument '{parameter.Name}' of {call.Task.Name} would not arrive intact. {lost.Message}";
            throw new ArgumentException(message, lost);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Getters may throw anything.
            throw CreateSerializationError(call, parameter, exception, json.ThrowingGetters.Find(value, parameter.ParameterType));
        }

        // A handler in another application may have other types or converters. If it can't read the value, its attempt fails.
        return call.IsLocal && json.FindUnreadableReason(written, parameter.ParameterType) is { } reason
            ? throw new ArgumentException(
                $"The argument '{parameter.Name}' of {call.Task.Name} cannot be read back. {reason}", nameof(call))
            : written;
    }

    private static bool TakesRecord(HandlerBinding call, ParameterInfo parameter, ValueJson json)
    {
        try
        {
            return call.Inputs.RecordFor(json.Options) is not null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            throw CreateSerializationError(call, parameter, exception);
        }
    }

    private static ArgumentException CreateSerializationError(
        HandlerBinding call, ParameterInfo parameter, Exception exception, string? advice = null)
    {
        advice ??= "Pass an ID or a record of plain values, and load the rest in the handler.";
        var message = $"The argument '{parameter.Name}' of {call.Task.Name} cannot be written as JSON. {advice} {exception.Message}";
        return new(message, nameof(call), exception);
    }
}
