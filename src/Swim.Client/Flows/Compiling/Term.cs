using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// A flow without its types. It is compiled by applying it to a port that stands for the input. That leaves a graph of tasks, with no
/// trace of brackets.
/// </summary>
internal sealed class Term
{
    private readonly Func<Port, JsonSerializerOptions, Port>? _apply;
    private readonly Term[] _lastToFirst = [];

    public Term(Func<Port, JsonSerializerOptions, Port> apply) => _apply = apply;

    public Term(Term first, Term next) => _lastToFirst = [next, first];

    /// <summary>Makes new tasks at each call. A chain may have any length.</summary>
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
