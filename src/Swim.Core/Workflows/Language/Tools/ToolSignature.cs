using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Tools;

/// <summary>One argument of a tool.</summary>
/// <param name="Name">Its name in <c>arguments</c>.</param>
/// <param name="Type">What it must be.</param>
/// <param name="IsRequired">False: it may be left out.</param>
public sealed record ToolParameter(string Name, ArgumentType Type, bool IsRequired);

/// <summary>An argument that does not fit.</summary>
/// <param name="Parameter">Its name; null when one is missing.</param>
/// <param name="Inner">The element's index or the member's name inside it; null when the argument itself is meant.</param>
/// <param name="Message">What is wrong and what to do.</param>
public sealed record ArgumentFault(string? Parameter, string? Inner, string Message)
{
    /// <summary>What was probably meant, which <see cref="Message"/> ends by asking for; empty where nothing is near.</summary>
    public string Suggestion { get; init; } = "";
}

/// <summary>The arguments a tool takes; checked at submission as far as they are known, and again before it runs.</summary>
/// <param name="Tool">Its full name, <c>server:name</c>.</param>
/// <param name="Parameters">In the order of the documentation.</param>
public sealed record ToolSignature(string Tool, IReadOnlyList<ToolParameter> Parameters)
{
    /// <summary>What it answers, as far as that is known before it runs; null where it answers its argument <c>value</c>.</summary>
    public ValueShape? Output { get; init; } = ValueShape.Unknown;

    /// <summary>The language level (<see cref="LanguageLevel"/>) that has it.</summary>
    public int Level { get; init; }

    /// <summary>Everything wrong with <paramref name="arguments"/>. With <paramref name="allowReferences"/> an <c>$OUTPUT[...]</c> fits any type.</summary>
    public IEnumerable<ArgumentFault> Check(JsonObject arguments, bool allowReferences) => Check(arguments, allowReferences, null);

    /// <summary>Everything wrong with arguments that somebody just wrote, besides what <see cref="Check(JsonObject, bool)"/> finds: addresses that are none.</summary>
    public IEnumerable<ArgumentFault> CheckAddresses(JsonObject arguments) => Parameters
        .Where(static parameter => parameter.Type == ArgumentType.Address)
        .Select(parameter => (parameter.Name, Fault: ArgumentTypes.AddressFault(arguments[parameter.Name])))
        .Where(static found => found.Fault is not null)
        .Select(found => new ArgumentFault(found.Name, null, $"{Tool}: '{found.Name}' {found.Fault}"));

    /// <summary>Numbers and booleans of a document become text, as they are written, where the tool wants text; in place.</summary>
    public void ConvertLiterals(JsonObject arguments)
    {
        foreach (var parameter in Parameters) ArgumentTypes.ToText(arguments, parameter, static value => value.ToJsonString());
    }

    /// <summary>
    /// Makes arguments whose references are replaced ready for the tool, in place: where it wants text, a number or boolean becomes text, and
    /// where it wants a number, text that is one becomes a number. Gives the first thing that does not fit all the same, or null.
    /// <paramref name="written"/>, the arguments with their references, lets the message name one.
    /// </summary>
    public ArgumentFault? Prepare(JsonObject arguments, JsonObject? written = null)
    {
        foreach (var parameter in Parameters)
        {
            ArgumentTypes.ToText(arguments, parameter, ValueTemplate.TextOf);
            ArgumentTypes.ToNumbers(arguments, parameter);
        }
        return Check(arguments, allowReferences: false, written).FirstOrDefault();
    }

    /// <summary>Numbers and booleans that a document has in quotes lose them where the tool wants no text; in place.</summary>
    internal void Unquote(JsonObject arguments)
    {
        foreach (var parameter in Parameters)
        {
            ArgumentTypes.ToNumbers(arguments, parameter);
            ArgumentTypes.ToBooleans(arguments, parameter);
        }
    }

    private IEnumerable<ArgumentFault> Check(JsonObject arguments, bool allowReferences, JsonObject? written)
    {
        foreach (var (name, value) in arguments)
        {
            var parameter = Parameters.FirstOrDefault(parameter => parameter.Name == name);
            if (parameter is null) yield return Unknown(name);
            else if (ArgumentTypes.Check(parameter, value, allowReferences, written?[name]) is { } fault) yield return fault with { Message = $"{Tool}: {fault.Message}" };
        }
        foreach (var parameter in Parameters)
        {
            if (parameter.IsRequired && !arguments.ContainsKey(parameter.Name))
                yield return new ArgumentFault(null, null, $"{Tool} needs the argument '{parameter.Name}', {ArgumentTypes.Describe(parameter.Type)}: add it.");
        }
    }

    private ArgumentFault Unknown(string name)
    {
        var names = Parameters.Select(parameter => parameter.Name);
        var why = $"{Tool} has no argument '{DocumentPath.Shorten(name)}'; it takes {string.Join(", ", names)}."
            + Wording.Near(name, names);
        return new ArgumentFault(name, null, why.ToString()) { Suggestion = why.Meant };
    }
}
