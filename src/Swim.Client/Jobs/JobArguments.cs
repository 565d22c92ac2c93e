using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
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

    /// <exception cref="ArgumentException">A value cannot be passed as JSON, or all are too large; the message says which.</exception>
    public static JobArguments Of(JobCall call, ValueJson json)
    {
        var arguments = call.Inputs.All is [var only] && call.Values[0] != JobCall.Tick
            && Guard(call, only, () => call.Inputs.RecordFor(json.Options)) != null ? OfRecord(call, only, json) : ByName(call, json);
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

    private static JobArguments ByName(JobCall call, ValueJson json)
    {
        var (members, references) = (new List<string>(), new JsonObject());
        foreach (var (parameter, value) in call.Inputs.All.Zip(call.Values))
        {
            var name = HandlerInputs.NameOf(parameter, json.Options);
            references[name] = value == JobCall.Tick ? Tick : ReferenceTo(name);
            if (value != JobCall.Tick) members.Add($"\"{JsonEncodedText.Encode(name)}\":{Write(call, parameter, value, json)}");
        }

        return new JobArguments($"{{{string.Join(',', members)}}}", references);
    }

    private static JobArguments OfRecord(JobCall call, ParameterInfo parameter, ValueJson json)
    {
        var input = Write(call, parameter, call.Values[0], json);
        using var written = JsonDocument.Parse(input, new JsonDocumentOptions { MaxDepth = json.Options.MaxDepth });
        if (written.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw new ArgumentException(
                $"The only parameter of {call.Task.Name}, '{parameter.Name}', takes all arguments as its properties, and this value has "
                + "none in JSON. Pass an object that is not null, or give the handler a plain type such as string or int.", nameof(call));
        }

        var references = new JsonObject();
        foreach (var member in written.RootElement.EnumerateObject()) references[member.Name] = ReferenceTo(member.Name);
        return new JobArguments(input, references);
    }

    private static string Write(JobCall call, ParameterInfo parameter, object? value, ValueJson json) =>
        Guard(call, parameter, () => json.Write(value, parameter.ParameterType));

    private static T Guard<T>(JobCall call, ParameterInfo parameter, Func<T> use)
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
