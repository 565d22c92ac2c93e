using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// A fast path for building a handler's arguments. In every job and step that a client writes, each argument just refers to the input's
/// member of the same name. The stored input's bytes can then serve as the arguments, without resolving any reference.
/// </summary>
internal sealed class JobParameters
{
    // The arguments' names, or null if any argument isn't such a reference.
    private readonly HashSet<string>? _names;

    public JobParameters(TaskDefinition task)
    {
        if (task.Need.IsForWorker && task.Arguments.All(static argument => RefersToMember(argument.Value, argument.Key)))
            _names = task.Arguments.Select(static argument => argument.Key).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>True if the fast path applies to the task, because each of its arguments is the input's member of the same name.</summary>
    public bool AreInputMembers => _names is { Count: > 0 };

    /// <summary>
    /// Returns the input without the members that aren't arguments, such as a due time. Returns null if the input is too large, isn't an
    /// object or lacks an argument, in which case the caller resolves the references instead. The values were validated at submission.
    /// </summary>
    public ReadOnlyMemory<byte>? ArgumentsIn(ReadOnlyMemory<byte> input)
    {
        if (input.Length > WorkflowLimits.ArgumentsBytesMax) return null;
        try
        {
            if (CopyArguments(input.Span, destination: null) is not { } members) return null;
            if (members == _names!.Count) return input;
            var arguments = CanonicalBuffer.Rent();
            arguments.Open('{');
            CopyArguments(input.Span, arguments);
            arguments.Close('}');
            return arguments.Finish();
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    // Returns true if the argument is exactly `$INPUT.name`, or the expression `$INPUT['name']`. Clients use the expression for a name with
    // any character other than ASCII letters.
    private static bool RefersToMember(JsonNode? argument, string name) =>
        argument is JsonValue value && value.TryGetValue(out string? text) && ValueTemplate.Parse(text, out _)?.Whole switch
        {
            { IsInput: true, Steps: [var member] } => member == name,
            { Task: [Variables.ExpressionPrefix, .. var formula] } =>
                !name.AsSpan().ContainsAny('\\', '\'') && formula == $"$INPUT['{name}']",
            _ => false,
        };

    // Copies the members that are arguments into the buffer, if there is one. Returns the number of members in the input, or null if an
    // argument is missing.
    private int? CopyArguments(ReadOnlySpan<byte> input, CanonicalBuffer? destination)
    {
        var scanner = new JsonMemberScanner(input);
        var (members, found) = (0, 0);
        for (; scanner.MoveNext(); members++)
        {
            if (!_names!.Contains(scanner.GetName())) continue;
            found++;
            destination?.Item();
            destination?.Raw(scanner.Member);
        }

        return found == _names!.Count && scanner.IsAtEnd ? members : null;
    }
}
