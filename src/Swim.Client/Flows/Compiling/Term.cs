using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents a typed flow without its type arguments: either a function from an input port to an output port, or a sequence of two flows.
/// Applying it to the workflow's input produces the task graph, which doesn't depend on how the calls of <c>Then</c> were grouped.
/// </summary>
internal sealed class Term
{
    private readonly Func<Port, JsonSerializerOptions, Port>? _apply;
    private readonly Term[] _lastToFirst = [];

    public Term(Func<Port, JsonSerializerOptions, Port> apply) => _apply = apply;

    public Term(Term first, Term next) => _lastToFirst = [next, first];

    /// <summary>
    /// Creates new tasks on every call, and returns the output port. It uses an explicit stack, so that a sequence can have any length.
    /// </summary>
    public Port Apply(Port port, JsonSerializerOptions json)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        for (var open = new Stack<Term>([this]); open.TryPop(out var term);)
        {
            port = term._apply?.Invoke(port, json) ?? port;
            foreach (var part in term._lastToFirst) open.Push(part);
        }

        return port;
    }
}
