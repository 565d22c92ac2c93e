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
/// The values of a job are its input, and its document only refers to them. So no text of a customer is ever read as a reference.
/// </summary>
/// <param name="InputJson">An object with a member for each argument.</param>
/// <param name="References">The arguments of the task.</param>
internal sealed record JobArguments(string InputJson, JsonObject References)
{
    // What a node gives to one task.
    private const int BytesMax = 2 << 20;

    private static readonly string Tick = Spelling.Embed("$RUN.scheduled_time");

    /// <summary><paramref name="reserved"/> is the name that <see cref="InputWith"/> will add, if any.</summary>
    /// <exception cref="ArgumentException">A value cannot be passed as JSON, or all are too large; the message says which.</exception>
    public static JobArguments Of(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json, string? reserved)
    {
        var arguments = call.Inputs.All is [var only] && Guard(call, only, () => call.Inputs.RecordFor(json.Options)) != null
            ? OfRecord(call, values[0], json, reserved)
            : ByName(call, values, json);
        // A node would store the job, and fail it only when it is due.
        if (Encoding.UTF8.GetByteCount(arguments.InputJson) <= BytesMax || LeastBytesOf(arguments.InputJson) <= BytesMax) return arguments;
        throw new ArgumentException(
            $"The arguments of {call.Task.Name} take more than {BytesMax >> 20} MiB as JSON. Pass an ID, and load the rest in the handler.",
            nameof(call));
    }

    public static string ReferenceTo(string name) => name.Length > 0 && name.All(char.IsAsciiLetter)
        ? $"$INPUT.{name}"
        : Spelling.Embed($"$INPUT[{Spelling.Quote(name)}]");

    /// <summary>The input with a further member, which is no argument. Neither text may need escaping.</summary>
    public string InputWith(string name, string text)
    {
        var members = InputJson.Trim()[1..^1].Trim();
        return $"{{{members}{(members.Length > 0 ? "," : "")}\"{name}\":\"{text}\"}}";
    }

    // A node counts neither white space nor needless escapes.
    private static long LeastBytesOf(string json)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json), new JsonReaderOptions { MaxDepth = int.MaxValue });
        var bytes = 0L;
        while (reader.Read())
        {
            bytes += reader.ValueIsEscaped ? Encoding.UTF8.GetByteCount(reader.GetString()!) : reader.ValueSpan.Length;
            // Its quotes, and the comma or colon after it.
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName) bytes += 3;
            else if (reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False or JsonTokenType.Null) bytes++;
        }

        return bytes;
    }

    private static JobArguments ByName(HandlerBinding call, IReadOnlyList<object?> values, ValueJson json)
    {
        var (members, references) = (new List<string>(), new JsonObject());
        foreach (var (parameter, value) in call.Inputs.All.Zip(values))
        {
            var name = HandlerInputs.NameOf(parameter, json.Options);
            references[name] = value == JobCall.Tick ? Tick : ReferenceTo(name);
            if (value != JobCall.Tick) members.Add($"\"{JsonEncodedText.Encode(name)}\":{Write(call, parameter, value, json)}");
        }

        return new JobArguments($"{{{string.Join(',', members)}}}", references);
    }

    private static JobArguments OfRecord(HandlerBinding call, object? value, ValueJson json, string? reserved)
    {
        const string Whole = HandlerInputs.WholeValue;
        if (value == JobCall.Tick) return new JobArguments("{}", new JsonObject { [Whole] = Tick });
        var input = Write(call, call.Inputs.All[0], value, json);
        return RecordMembers.Of(input, reserved) is { } names
            ? new JobArguments(input, new JsonObject(names.Select(static name => KeyValuePair.Create(name, (JsonNode?)ReferenceTo(name)))))
            : new JobArguments($"{{\"{Whole}\":{input}}}", new JsonObject { [Whole] = $"$INPUT.{Whole}" });
    }

    private static string Write(HandlerBinding call, ParameterInfo parameter, object? value, ValueJson json)
    {
        var written = Guard(call, parameter, () => json.Write(value, parameter.ParameterType));
        if (json.WhyUnreadable(written, parameter.ParameterType) is not { } why) return written;
        var message = $"The argument '{parameter.Name}' of {call.Task.Name} cannot be read back. {why}";
        if (call.IsLocal) throw new ArgumentException(message, nameof(call));
        // The handler of another program may have other types or converters.
        json.Warn(message);
        return written;
    }

    private static T Guard<T>(HandlerBinding call, ParameterInfo parameter, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Getters may throw anything.
            throw new ArgumentException(
                $"The argument '{parameter.Name}' of {call.Task.Name} cannot be written as JSON. Pass an ID or a record of plain values, "
                + $"and load the rest in the handler. {fault.Message}", nameof(call), fault);
        }
    }
}
