using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>One parameter of a built-in tool.</summary>
/// <param name="Name">The parameter's name in <c>arguments</c>.</param>
/// <param name="Type">The type that the argument must have.</param>
/// <param name="IsRequired">True if the argument must be present.</param>
internal sealed record ToolParameter(string Name, ArgumentType Type, bool IsRequired);

/// <summary>Describes an invalid or missing argument of a built-in tool.</summary>
/// <param name="Parameter">The argument's name, or null if the error is a missing argument.</param>
/// <param name="Inner">The index or name of the invalid element within the argument, or null if the argument itself is invalid.</param>
/// <param name="Message">A message that says what is wrong and how to fix it.</param>
internal sealed record ArgumentFault(string? Parameter, string? Inner, string Message)
{
    /// <summary>The name that <see cref="Message"/> suggests at its end, or an empty string if no name is similar.</summary>
    public string Suggestion { get; init; } = "";
}

/// <summary>
/// The parameters and output shape of a built-in tool. Arguments are checked against it at submission, as far as they are known, and again
/// before the tool runs.
/// </summary>
/// <param name="Tool">The tool's full name, such as <c>builtin:echo</c>.</param>
/// <param name="Parameters">The parameters, in the order of the documentation.</param>
internal sealed record ToolSignature(string Tool, IReadOnlyList<ToolParameter> Parameters)
{
    /// <summary>
    /// The shape of the output, as far as it is known in advance. It is null if the tool returns its argument <c>value</c>.
    /// </summary>
    public ValueShape? Output { get; init; } = ValueShape.Unknown;

    /// <summary>The <c>DocumentFormat</c> that introduced the tool.</summary>
    public int Level { get; init; }

    /// <summary>
    /// Returns all errors in <paramref name="arguments"/>. If <paramref name="allowReferences"/> is true, a reference such as
    /// <c>$OUTPUT[...]</c> matches any type.
    /// </summary>
    public IEnumerable<ArgumentFault> Check(JsonObject arguments, bool allowReferences) => Check(arguments, allowReferences, null);

    /// <summary>
    /// Returns an error for each invalid URL. Newly submitted arguments need this check in addition to
    /// <see cref="Check(JsonObject, bool)"/>.
    /// </summary>
    public IEnumerable<ArgumentFault> CheckAddresses(JsonObject arguments) => Parameters
        .Where(static parameter => parameter.Type == ArgumentType.Address)
        .Select(parameter => (parameter.Name, Fault: ArgumentTypeChecker.ValidateAddress(arguments[parameter.Name])))
        .Where(static found => found.Fault is not null)
        .Select(found => new ArgumentFault(found.Name, null, $"{Tool}: '{found.Name}' {found.Fault}"));

    /// <summary>
    /// Converts a document's numbers and Booleans to strings in place, wherever the tool expects a string. Numbers keep their spelling.
    /// </summary>
    public void ConvertLiterals(JsonObject arguments)
    {
        foreach (var parameter in Parameters) ArgumentTypeChecker.ToText(arguments, parameter, static value => value.ToJsonString());
    }

    /// <summary>
    /// Prepares resolved arguments for the tool, in place. Numbers and Booleans become strings where the tool expects a string, and numeric
    /// strings become numbers where it expects a number. Returns the first remaining error, or null. <paramref name="written"/> has the
    /// unresolved arguments, so that the message can name a reference.
    /// </summary>
    public ArgumentFault? Prepare(JsonObject arguments, JsonObject? written = null)
    {
        foreach (var parameter in Parameters)
        {
            ArgumentTypeChecker.ToText(arguments, parameter, ValueTemplate.TextOf);
            ArgumentTypeChecker.ToNumbers(arguments, parameter);
        }
        return Check(arguments, allowReferences: false, written).FirstOrDefault();
    }

    /// <summary>Converts quoted numbers and Booleans in place, wherever the tool expects those types.</summary>
    internal void Unquote(JsonObject arguments)
    {
        foreach (var parameter in Parameters)
        {
            ArgumentTypeChecker.ToNumbers(arguments, parameter);
            ArgumentTypeChecker.ToBooleans(arguments, parameter);
        }
    }

    private IEnumerable<ArgumentFault> Check(JsonObject arguments, bool allowReferences, JsonObject? written)
    {
        foreach (var (name, value) in arguments)
        {
            var parameter = Parameters.FirstOrDefault(parameter => parameter.Name == name);
            if (parameter is null) yield return UnknownArgumentError(name);
            else if (ArgumentTypeChecker.Check(parameter, value, allowReferences, written?[name]) is { } error)
                yield return error with { Message = $"{Tool}: {error.Message}" };
        }
        foreach (var parameter in Parameters)
        {
            if (parameter.IsRequired && !arguments.ContainsKey(parameter.Name))
                yield return new ArgumentFault(
                    null, null, $"{Tool} needs the argument '{parameter.Name}', {ArgumentTypeChecker.Describe(parameter.Type)}: add it.");
        }
    }

    private ArgumentFault UnknownArgumentError(string name)
    {
        var names = Parameters.Select(parameter => parameter.Name);
        var message = $"{Tool} has no argument '{DocumentPath.Shorten(name)}'; it takes {string.Join(", ", names)}."
            + Wording.Near(name, names);
        return new ArgumentFault(name, null, message.ToString()) { Suggestion = message.Meant };
    }
}
