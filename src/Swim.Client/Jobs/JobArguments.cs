using System.Reflection;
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
    private static readonly string Tick = Spelling.Embed("$RUN.scheduled_time");

    /// <exception cref="ArgumentException">A value cannot be passed as JSON; the message names it.</exception>
    public static JobArguments Of(JobCall call, ValueJson json)
    {
        var inputs = call.Inputs.All;
        if (inputs is [var only] && call.Values[0] != JobCall.Tick && Guard(call, only, () => call.Inputs.RecordFor(json.Options)) != null)
            return OfRecord(call, only, json);
        var (members, references) = (new List<string>(), new JsonObject());
        foreach (var (parameter, value) in inputs.Zip(call.Values))
        {
            var name = HandlerInputs.NameOf(parameter, json.Options);
            references[name] = value == JobCall.Tick ? Tick : ReferenceTo(name);
            if (value != JobCall.Tick) members.Add($"\"{JsonEncodedText.Encode(name)}\":{Write(call, parameter, value, json)}");
        }

        return new JobArguments($"{{{string.Join(',', members)}}}", references);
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
